import { expect, it } from '@jest/globals';
import type { Pod } from '@orrery/api/objects';
import { hasNews } from './pod-news.ts';

const pod = { metadata: { name: 'a', resourceVersion: '1' }, spec: { containers: [] }, status: {} };
const conditions = (type: string) => ({ status: { conditions: [{ type, status: 'True' }] } });

it.each([
  ['its phase', false, { status: { phase: 'Running' } }],
  ['a condition of the kubelet', false, conditions('Ready')],
  ['a readiness gate', true, conditions('example.com/gate')],
  ['its resource claims', true, { status: { resourceClaimStatuses: [{ name: 'gpu' }] } }],
  ['its spec', true, { spec: { containers: [], activeDeadlineSeconds: 1 } }],
  ['a label', true, { metadata: { name: 'a', labels: { app: 'web' } } }],
  ['its deletion', true, { metadata: { name: 'a', deletionTimestamp: '2026-01-01T00:00:00Z' } }],
])('a pod that differs in %s needs a sync: %s', (_, expected, change) => {
  const next = { ...pod, metadata: { ...pod.metadata, resourceVersion: '2' }, ...change };
  expect(hasNews(pod as unknown as Pod, next as unknown as Pod)).toBe(expected);
});
