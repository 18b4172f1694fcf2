import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { type RunResult, systemProcesses } from '@orrery/runtime';
import { HostMounter } from '../host-mounter.driver.ts';
import { PodFolders } from '../pod-folders.ts';
import type { VolumeOrder, VolumeTools } from '../volume-plugin.ts';
import { nfsPlugin } from './nfs.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-nfs-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Sets the volume up on a host whose `mount` exits so. The command is without its last argument, the target. */
async function setUp(order: object, result: Partial<RunResult> = {}) {
  let command = '';
  const mounter = new HostMounter({
    spawn: systemProcesses.spawn,
    run: async (program, args) => {
      command = [program, ...args.slice(0, -1)].join(' ');
      return { exitCode: 0, stdout: '', stderr: '', ...result };
    },
  });
  const plugin = nfsPlugin({ driver: { mounter }, folders: new PodFolders(folder) } as unknown as VolumeTools);
  const volume = await plugin.setUp({ pod: { metadata: { uid: 'uid' } }, ...order } as VolumeOrder);
  return { command, ...volume };
}

const inline = (nfs: object) => ({ volume: { name: 'data', nfs: { server: 'files', path: '/export', ...nfs } } });

describe('an NFS volume', () => {
  it.each([
    [{}, 'mount -t nfs -- files:/export', false],
    [{ readOnly: true }, 'mount -t nfs -o ro -- files:/export', true],
    [{ server: 'fd00::1' }, 'mount -t nfs -- [fd00::1]:/export', false],
    [{ server: '[fd00::1]' }, 'mount -t nfs -- [fd00::1]:/export', false],
  ])('is mounted inline with %j', async (nfs, command, readOnly) => {
    expect(await setUp(inline(nfs))).toMatchObject({ command, readOnly });
  });

  it("takes its PersistentVolume's options, of which none overrides a read-only claim", async () => {
    const spec = { nfs: { server: 'files', path: '/export' }, mountOptions: ['nfsvers=3', 'rw'] };
    const claimed = { readOnly: true, volume: { metadata: { name: 'pv' }, spec } };
    expect(await setUp({ volume: { name: 'data' }, claimed })).toMatchObject({
      command: 'mount -t nfs -o nfsvers=3,rw,ro -- files:/export',
      readOnly: true,
    });
  });

  it('fails with the output of mount', async () => {
    const denied = { exitCode: 32, stderr: 'mount.nfs: access denied\n' };
    await expect(setUp(inline({}), denied)).rejects.toThrow('exit status 32\nOutput: mount.nfs: access denied');
  });
});
