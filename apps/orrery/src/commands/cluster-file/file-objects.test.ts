import { expect, it } from '@jest/globals';
import type { Snapshot } from '@orrery/control';
import { statev1 } from '@orrery/proto';
import { hasUnsafeExecWrite, hostAccessWarnings, unsafeObject } from './file-objects.ts';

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
  ...['keyPath', 'certificateChainPath', 'credentialBundlePath'].map((field): [string, string, object] => [
    field,
    'pods',
    pod({ volumes: [{ name: 'v', projected: { sources: [{ podCertificate: { [field]: '../x' } }] } }] }),
  ]),
  ['hostPath', 'pods', pod({ volumes: [{ name: 'v', hostPath: { path: '/var/lib/kubelet/../x' } }] })],
  ['hostPath', 'persistentvolumes', { metadata, spec: { hostPath: { path: '/a/../x' } } }],
  ['local path', 'persistentvolumes', { metadata, spec: { local: { path: '/a/../x' } } }],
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

it.each([
  [{ hostPath: { path: '/proc/self/root/srv' } }, [expect.stringMatching(/PVs.*: db$/)]],
  [{ local: { path: '/dev/sdb' } }, [expect.stringMatching(/PVs.*: db$/)]],
  [{ csi: { driver: 'local.orrery.dev', volumeHandle: 'node-1/db' } }, []],
])('accepts a PV with %j, and warns if it can reach the host', (spec, warnings) => {
  const snapshot = snapshotOf('persistentvolumes', { metadata, spec });
  expect([unsafeObject(snapshot), hostAccessWarnings(snapshot)]).toEqual([undefined, warnings]);
});

it('finds a saved exec write that leaves its volume, or that cannot be read', () => {
  const writesTo = (path: string) => {
    const write = { container: 'main', containerId: 'id', kind: 'file', timeMs: 0, isInVolume: true };
    return statev1.ExecWrites.encode({ writes: [{ ...write, path, content: new Uint8Array() }] }).finish();
  };
  const isUnsafe = (writes: Uint8Array) =>
    hasUnsafeExecWrite({ ...snapshotOf('pods', pod()), execWrites: { pods: [{ node: 'n', podUid: 'u', writes }] } });
  expect([writesTo('/v/..x'), writesTo('/v/../x'), Uint8Array.of(10, 99)].map(isUnsafe)).toEqual([false, true, true]);
});
