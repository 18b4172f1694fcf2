import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { slicePath } from './cgroup-files.ts';
import { HostCgroups } from './host-cgroups.driver.ts';

let mount: string;
beforeEach(() => {
  mount = mkdtempSync(`${tmpdir()}/cgroups-`);
});
afterEach(() => rmSync(mount, { recursive: true }));

const limits = { cpuShares: 1024n, cpuQuota: 50_000n, memoryLimitInBytes: 0n, pidsMax: 10 };
const texts = (...files: string[]) => files.map((file) => readFileSync(`${mount}/${file}`, 'utf8'));

it('writes version 1 into the hierarchies that there are', async () => {
  for (const controller of ['cpu', 'memory']) mkdirSync(`${mount}/${controller}`);
  await (await HostCgroups.open(mount)).set('/a/b', limits);
  expect(texts('cpu/a/b/cpu.shares', 'cpu/a/b/cpu.cfs_quota_us', 'memory/a/b/memory.limit_in_bytes')).toEqual([
    '1024',
    '50000',
    '-1',
  ]);
  expect(() => texts('pids/a/b/pids.max')).toThrow('ENOENT');
});

it('writes version 2, with controllers handed down', async () => {
  writeFileSync(`${mount}/cgroup.controllers`, 'cpu io\n');
  await (await HostCgroups.open(mount)).set('/a/b', limits);
  expect(texts('a/b/cpu.weight', 'a/b/cpu.max', 'cgroup.subtree_control', 'a/cgroup.subtree_control')).toEqual([
    '39',
    '50000',
    '+cpu',
    '+cpu',
  ]);
});

it('names slices as systemd does', () => {
  expect(slicePath('/kubepods/pod1-2')).toBe('/kubepods.slice/kubepods-pod1_2.slice');
});
