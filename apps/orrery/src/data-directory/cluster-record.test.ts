import { expect, it } from '@jest/globals';
import { type ClusterRecord, type CreationState, creationStateOf } from './cluster-record.ts';

const creation = { way: 'fork', digest: 'a' } as const;
const resolved = {
  bus: 'memory',
  containers: 'simulated',
  processes: false,
  nodes: 1,
  storageReplicas: 1,
  port: 6443,
} as const;

it.each<[string, CreationState, ClusterRecord]>([
  ['a new directory', 'empty', {}],
  ['a restored backup', 'empty', { directory: { format: 1 } }],
  ['a directory that a command has only marked', 'filling', { creation, unfilled: [] }],
  ['a copy that has written its options, but not finished', 'filling', { creation, unfilled: [], resolved }],
  ['an interrupted import of release 0.4.0', 'filling', { unfilled: ['images'] }],
  ['a directory before its first start', 'filled', { creation }],
  ['a cluster whose command was killed during the start', 'filled', { creation, resolved }],
  ['a cluster whose command has reported its result', 'launched', { resolved }],
])('%s is %s', (_, state, record) => {
  expect(creationStateOf(record)).toBe(state);
});
