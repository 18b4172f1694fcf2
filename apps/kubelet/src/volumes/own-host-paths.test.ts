import { mkdtempSync, readFileSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { HostVolumes } from './host-volumes.driver.ts';

const folder = mkdtempSync(join(tmpdir(), 'own-paths-'));
const nodeOf = (name: string) =>
  new HostVolumes({ folder: join(folder, name), ownHostPaths: { shared: ['/var/run/crio'] } });
const node = nodeOf('a');
const own = (path: string) => join(folder, 'a/host-paths', path);
const pathOf = async (named: string, volumes = node) => (await volumes.locateOwn?.(named))?.path ?? '';

afterAll(() => rmSync(folder, { recursive: true }));

it.each([
  ['/var/lib/docker/containers', own('/var/lib/docker/containers')],
  ['/var/run/agent/', own('/run/agent')],
  ['/proc/../home/me', own('/home/me')],
  ['/../../etc', own('/etc')],
  ['/devices', own('/devices')],
  ['/usr/local/bin', own('/usr/local/bin')],
  ['/usr/libexec/not-on-the-host', own('/usr/libexec/not-on-the-host')],
  ['/etc/cni/net.d', own('/etc/cni/net.d')],
  ['/opt/cni/bin', own('/opt/cni/bin')],
  ['/lib/modules/not-on-the-host', own('/lib/modules/not-on-the-host')],
  ['/dev/null', '/dev/null'],
  ['/run/crio/crio.sock', '/run/crio/crio.sock'],
  [join(folder, 'a/plugins'), join(folder, 'a/plugins')],
])('stores a hostPath in its place, case %#', async (named, path) => {
  expect(await node.locateOwn?.(named)).toEqual({ path, readOnly: false });
});

it("lets pods read the host's system files, but not change them", async () => {
  expect(await node.locateOwn?.('/usr/bin')).toEqual({ path: '/usr/bin', readOnly: true });
});

it('gives each node the standard directories and a lasting machine ID, also after a restore has emptied it', async () => {
  const idOf = async (name: string) => readFileSync(await pathOf('/etc/machine-id', nodeOf(name)), 'utf8');
  expect(await idOf('a')).toMatch(/^[0-9a-f]{32}\n$/);
  expect(await idOf('a')).toBe(await idOf('a'));
  expect(await idOf('b')).not.toBe(await idOf('a'));
  rmSync(own('/'), { recursive: true });
  expect(statSync(await pathOf('/tmp')).mode & 0o7777).toBe(0o1777);
  expect(statSync(await pathOf('/mnt')).mode & 0o7777).toBe(0o755);
});

it('follows links within the node', async () => {
  const mnt = await pathOf('/mnt');
  for (const [name, target] of Object.entries({ absolute: '/home', up: '../../../..', loop: 'loop' }))
    symlinkSync(target, join(mnt, name));
  expect(await pathOf('/mnt/absolute/me')).toBe(own('/home/me'));
  expect(await pathOf('/mnt/up/srv')).toBe(own('/srv'));
  await expect(pathOf('/mnt/loop')).rejects.toThrow('too many levels');
});
