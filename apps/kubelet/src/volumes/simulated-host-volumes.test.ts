import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { SimulatedHostVolumes } from './simulated-host-volumes.driver.ts';

const host = await mkdtemp(join(tmpdir(), 'orrery-host-'));
const volumes = new SimulatedHostVolumes(join(host, 'kubelet'));
afterAll(() => rm(host, { recursive: true }));

it('a simulated node has a directory at every hostPath, and writes only below the directory of its kubelet', async () => {
  const outside = join(host, 'data');
  await volumes.makeFolder(outside);
  await volumes.writeFile(join(host, 'lock'), new Uint8Array(), 0o644);
  await volumes.makeFolder(join(host, 'kubelet', 'pods'));
  expect(await volumes.kindOf(outside)).toBe('folder');
  expect(await volumes.resolveInside(outside, 'part')).toBe(`${outside}/part`);
  expect(await readdir(host)).toEqual(['kubelet']);
});
