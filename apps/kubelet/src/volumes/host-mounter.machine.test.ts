import { mkdir, mkdtemp, readdir, rename, stat, symlink, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { systemProcesses } from '@orrery/runtime';
import { HostMounter } from './host-mounter.driver.ts';
import { HostVolumes } from './host-volumes.driver.ts';

describe('HostMounter', () => {
  const mounter = new HostMounter(systemProcesses);
  const volumes = new HostVolumes();
  const { signal } = new AbortController();
  let folder: string;
  const at = (path: string) => `${folder}/${path}`;
  const access = (path: string) => stat(at(path)).then(({ gid, mode }) => `${gid} ${(mode & 0o7777).toString(8)}`);

  beforeEach(async () => {
    folder = await mkdtemp(`${tmpdir()}/the mounts-`);
    for (const path of ['volume/part', 'beside']) await mkdir(at(path), { recursive: true, mode: 0o700 });
    await writeFile(at('volume/part/file'), 'x', { mode: 0o600 });
  });
  afterEach(() => volumes.remove(folder));

  it('pins a part of a volume, and no link that has taken its place', async () => {
    await mounter.pin(at('volume'), at('volume/part'), at('pod/0'));
    await rename(at('volume/part'), at('volume/moved'));
    await symlink(at('beside'), at('volume/part'));
    expect(await readdir(at('pod/0'))).toEqual(['file']);
    await expect(mounter.pin(at('volume'), at('volume/part/new'), at('pod/1'))).rejects.toThrow(
      'part is a symbolic link',
    );
    expect(await readdir(at('beside'))).toEqual([]);
  });

  it("keeps a volume's files when its pod's folder, reached through a link, is removed", async () => {
    await symlink(at('beside'), at('kubelet'));
    await mounter.mount({
      source: at('volume'),
      target: at('kubelet/pod/data'),
      type: 'none',
      options: ['bind', 'slave'],
    });
    await volumes.remove(at('kubelet/pod'));
    expect([await readdir(at('beside')), await readdir(at('volume/part'))]).toEqual([[], ['file']]);
  });

  it('gives a volume to a group, but not what its links lead to, and only once where the policy says so', async () => {
    await symlink(at('beside'), at('volume/link'));
    await mounter.giveToGroup(at('volume'), 2000, 'OnRootMismatch', signal);
    await writeFile(at('volume/later'), '', { mode: 0o600 });
    await mounter.giveToGroup(at('volume'), 2000, 'OnRootMismatch', signal);
    expect(await Promise.all(['volume/part', 'volume/part/file', 'volume/later', 'beside'].map(access))).toEqual([
      '2000 2770',
      '2000 660',
      '2000 600',
      '0 700',
    ]);
  });

  it('formats a disk only while it is blank', async () => {
    await writeFile(at('disk'), '');
    await truncate(at('disk'), 8 * 1024 ** 2);
    for (const name of ['first', 'second']) {
      await volumes.remove(at('pod'));
      await mounter.formatIfBlank(at('disk'), 'ext4');
      await mounter.mount({ source: at('disk'), target: at('pod/disk'), type: 'ext4', options: ['loop'] });
      await writeFile(at(`pod/disk/${name}`), '');
    }
    expect(await readdir(at('pod/disk'))).toEqual(['first', 'lost+found', 'second']);
    expect(await mounter.usage(at('pod/disk'), 'folder')).toMatchObject({ inodesUsed: 4 });
  });
});
