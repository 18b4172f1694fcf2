import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { HostCgroups } from './host-cgroups.driver.ts';

/** The machine's hierarchy where it has one: a second mount would reset its options. */
let unified: string | undefined;
let ownMount = '';

beforeAll(() => {
  unified = /^\S+ (\S+) cgroup2 /m.exec(readFileSync('/proc/mounts', 'utf8'))?.[1];
  if (unified) return;
  ownMount = mkdtempSync(join(tmpdir(), 'orrery-cgroup2-'));
  execFileSync('mount', ['-t', 'cgroup2', 'none', ownMount]);
});

afterAll(() => {
  if (unified) return;
  execFileSync('umount', [ownMount]);
  rmdirSync(ownMount);
});

it("moves the processes out of a container's root cgroup before it enables controllers there", async () => {
  const root = mkdtempSync(join(unified ?? ownMount, 'orrery-test-'));
  const child = spawn('cat');
  try {
    writeFileSync(join(root, 'cgroup.procs'), String(child.pid));
    await (await HostCgroups.open(root)).set('/pods', { cpuShares: 1024n, memoryLimitInBytes: 1n << 26n });
    expect(readFileSync(join(root, 'cgroup.procs'), 'utf8')).toBe('');
    expect(readFileSync(`/proc/${child.pid}/cgroup`, 'utf8')).toContain(`/${basename(root)}/init\n`);
  } finally {
    child.kill();
    await once(child, 'exit');
    execFileSync('find', [root, '-depth', '-type', 'd', '-delete']);
  }
});
