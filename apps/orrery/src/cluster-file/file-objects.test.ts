import { expect, it } from '@jest/globals';
import type { Snapshot } from '@orrery/control';
import { hostAccessWarnings, unsafeObject } from './file-objects.ts';

const metadata = { name: 'db', namespace: 'default', uid: 'u' };
const pod = (spec: object = {}, more: object = {}) => ({
  metadata,
  spec: { containers: [{ name: 'main' }], ...spec },
  status: {},
  ...more,
});

function snapshotOf(resource: string, object: object): Snapshot {
  const value = Buffer.from(JSON.stringify(object));
  return { timeMs: 0, nodes: [], objects: [{ key: `/registry/core/${resource}/default/db`, value, modRevision: 0 }] };
}

it.each<[string, string, object]>([
  ['uid', 'pods', pod({}, { metadata: { ...metadata, uid: '../../x' } })],
  ['container name', 'pods', pod({ initContainers: [{ name: '..' }] })],
  ['volume name', 'pods', pod({ volumes: [{ name: '../x' }] })],
  [
    'projected path',
    'pods',
    pod({ volumes: [{ name: 'v', projected: { sources: [{ secret: { items: [{ path: '../x' }] } }] } }] }),
  ],
  ['restart count', 'pods', pod({}, { status: { containerStatuses: [{ name: 'main', restartCount: '../x' }] } })],
  ['key', 'configmaps', { metadata, data: { '../x': '' } }],
  ['name', 'persistentvolumes', { metadata: { name: '../x' }, spec: {} }],
  ['shape', 'pods', {}],
])('finds an unsafe %s in %s', (_, resource, object) => {
  expect(unsafeObject(snapshotOf(resource, object))).toBe(`/registry/core/${resource}/default/db`);
});

it('accepts an ordinary pod, and warns of a privileged one', () => {
  const privileged = snapshotOf('pods', pod({ containers: [{ name: 'main', securityContext: { privileged: true } }] }));
  expect(unsafeObject(privileged)).toBeUndefined();
  expect(hostAccessWarnings(snapshotOf('pods', pod()))).toEqual([]);
  expect(hostAccessWarnings(privileged)).toEqual([expect.stringMatching(/privileged.*default\/db$/)]);
});
