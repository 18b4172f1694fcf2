import { describe, expect, it } from '@jest/globals';
import type { VolumeMount } from '@orrery/api/objects';
import { MemoryDisk } from '@orrery/runtime';
import { testContainer, testPod } from '../pod-lifecycle/test-pod.fixture.ts';
import { containerDevices, containerMounts } from './container-mounts.ts';
import { MemoryVolumes } from './memory-volumes.ts';
import { PodFolders } from './pod-folders.ts';
import type { ReadyVolume } from './volume-plugin.ts';

const volumes = new Map<string, ReadyVolume>([
  ['data', { kind: 'folder', path: '/pods/data', readOnly: false }],
  ['config', { kind: 'folder', path: '/pods/config', readOnly: true }],
  ['disk', { kind: 'device', path: '/pods/disk', readOnly: true }],
  ['model', { kind: 'image', reference: 'model:1', pullPolicy: 'Always', imageRef: 'sha256:1' }],
]);

async function mountOf(mount: Partial<VolumeMount>, hasRecursiveReadOnly = true) {
  const container = testContainer('web', { volumeMounts: [{ name: 'data', mountPath: '/data', ...mount }] });
  const mounts = await containerMounts({
    pod: testPod({ containers: [container] }),
    container,
    volumes,
    environment: new Map(Object.entries({ POD: 'a', EMPTY: '', UP: '..', ROOT: '/etc' })),
    hostsFile: undefined,
    terminationMessageFile: '/pods/message',
    driver: new MemoryVolumes(new MemoryDisk(), '/pods'),
    folders: new PodFolders('/pods'),
    hasRecursiveReadOnly,
  });
  return mounts[0];
}

describe('the mounts of a container', () => {
  it.each<[Partial<VolumeMount>, Record<string, unknown>]>([
    [{}, { hostPath: '/pods/data', containerPath: '/data', readonly: false }],
    [{ name: 'config', readOnly: false }, { readonly: true }],
    [
      { readOnly: true, recursiveReadOnly: 'IfPossible' },
      { readonly: true, recursiveReadOnly: true },
    ],
    [{ subPathExpr: '$(POD)/logs' }, { hostPath: '/pods/data/a/logs' }],
    [
      { name: 'model', subPath: 'w' },
      { hostPath: '', readonly: true, image: { image: 'sha256:1' }, imageSubPath: 'w' },
    ],
  ])('%j becomes %j', async (mount, expected) => {
    expect(await mountOf(mount)).toMatchObject(expected);
  });

  it.each<[Partial<VolumeMount>, string]>([
    [{ subPathExpr: '$(NONE)/$(EMPTY)' }, 'missing value for EMPTY, NONE'],
    [{ subPathExpr: '$(UP)/a' }, "must not contain '..'"],
    [{ subPathExpr: '$(ROOT)' }, 'must not be an absolute path'],
    [{ name: 'disk' }, 'cannot find volume "disk" to mount into container "web"'],
    [{ readOnly: true, recursiveReadOnly: 'Enabled' }, 'not supported by the runtime'],
  ])('%j is refused: %s', (mount, message) => expect(mountOf(mount, false)).rejects.toThrow(message));

  it('include devices', () => {
    const container = testContainer('web', { volumeDevices: [{ name: 'disk', devicePath: '/dev/x' }] });
    expect(containerDevices(container, volumes)).toEqual([
      { hostPath: '/pods/disk', containerPath: '/dev/x', permissions: 'r' },
    ]);
  });
});
