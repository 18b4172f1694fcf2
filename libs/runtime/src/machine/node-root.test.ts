import { mkdirSync, mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { NodeRoot } from './node-root.ts';

let data: string;
let folder: string;
beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), 'orrery-root-'));
  folder = join(data, 'root');
});
afterEach(() => rmSync(data, { recursive: true }));

it.each([
  ['/etc/cni/net.d', '/etc/cni/net.d'],
  ['/opt//cni/bin/', '/opt/cni/bin/'],
  ['/var/run/calico', '/run/calico'],
  ['/var/lib/not-on-the-host/a', '/var/lib/not-on-the-host/a'],
])("the hostPath %s is the node's own", async (path, own) => {
  expect(await new NodeRoot({ folder }).resolve(path)).toBe(folder + own);
});

it.each(['/', '/run', '/var/run/', '/var/lib', '/opt/cnidaria', '/srv/data', '/run/flannel/../../etc/hosts'])(
  "the hostPath %s is the host's",
  async (path) => expect(await new NodeRoot({ folder }).resolve(path)).toBe(path),
);

it('an entry that the host has lost becomes available to the node', async () => {
  mkdirSync(join(folder, 'run'), { recursive: true });
  symlinkSync('/.host/run/lost', join(folder, 'run/lost'));
  expect(await new NodeRoot({ folder }).resolve('/run/lost')).toBe(join(folder, 'run/lost'));
  expect(readdirSync(join(folder, 'run'))).not.toContain('lost');
});

it('an alias follows a data directory that was moved', async () => {
  for (const name of ['old', 'new']) await new NodeRoot({ folder, aliases: { '/var/log': join(data, name) } }).enter();
  expect(readlinkSync(join(folder, 'var/log'))).toBe(`/.host${data}/new`);
});

it('each node keeps a machine ID of its own', async () => {
  const idOf = async (node: string) =>
    readFileSync(await new NodeRoot({ folder: join(data, node) }).resolve('/etc/machine-id'), 'utf8');
  const first = await idOf('a');
  expect(first).toMatch(/^[0-9a-f]{32}\n$/);
  expect([await idOf('a'), await idOf('b')]).toEqual([first, expect.not.stringContaining(first)]);
});
