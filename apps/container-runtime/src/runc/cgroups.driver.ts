import { readFileSync } from 'node:fs';
import { readdir, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type InterfaceCounters, ifAlive, interfaceCounters } from '@orrery/runtime';
import { cgroupCounters } from '../cgroup-counters/cgroup-counters.ts';
import type { ContainerUsage } from '../cri-service/runtime-driver.ts';

const root = '/sys/fs/cgroup';

/** How often the kernel has killed something of the cgroup for want of memory. */
export async function oomKills(cgroup: string): Promise<number> {
  const text =
    (await read(join(root, cgroup, 'memory.events'))) ??
    (await read(join(root, 'memory', cgroup, 'memory.oom_control')));
  return Number(/^oom_kill (\d+)$/m.exec(text ?? '')?.[1] ?? 0);
}

export async function cgroupUsage(cgroup: string, version: 1 | 2): Promise<Omit<ContainerUsage, 'writableLayer'>> {
  const v2 = version === 2 ? await read(join(root, cgroup, 'cpu.stat')) : undefined;
  const number = (text: string | undefined, pattern = /(\d+)/) => BigInt(pattern.exec(text ?? '')?.[1] ?? 0);
  const memory = v2 === undefined ? join(root, 'memory', cgroup) : join(root, cgroup);
  const stats = await read(join(memory, 'memory.stat'));
  const usage = number(await read(join(memory, v2 === undefined ? 'memory.usage_in_bytes' : 'memory.current')));
  const inactive = number(stats, v2 === undefined ? /^total_inactive_file (\d+)$/m : /^inactive_file (\d+)$/m);
  return {
    cpuNanoseconds:
      v2 === undefined
        ? number(await read(join(root, 'cpuacct', cgroup, 'cpuacct.usage')))
        : number(v2, /^usage_usec (\d+)$/m) * 1000n,
    memoryUsageBytes: usage,
    memoryWorkingSetBytes: usage > inactive ? usage - inactive : 0n,
    memoryRssBytes: number(stats, v2 === undefined ? /^total_rss (\d+)$/m : /^anon (\d+)$/m),
    pageFaults: number(stats, v2 === undefined ? /^total_pgfault (\d+)$/m : /^pgfault (\d+)$/m),
    majorPageFaults: number(stats, v2 === undefined ? /^total_pgmajfault (\d+)$/m : /^pgmajfault (\d+)$/m),
    processes: Number(
      number(await read(join(root, ...(v2 === undefined ? ['pids', cgroup] : [cgroup]), 'pids.current'))),
    ),
    counters: await cgroupCounters(read, cgroup, version),
  };
}

/** What has gone through the network interfaces that a process sees. None once it has ended. */
export async function interfacesOf(pid: number): Promise<InterfaceCounters[]> {
  return interfaceCounters((await read(`/proc/${pid}/net/dev`)) ?? '');
}

/** Removes the cgroup from every hierarchy if it is empty; its empty parents too, as long as `withParents` says so. */
export async function removeEmptyCgroups(cgroup: string, version: 1 | 2, withParents = () => false): Promise<void> {
  const bases = version === 2 ? [root] : (await readdir(root)).map((name) => join(root, name));
  for (const base of bases)
    for (let path = join(base, cgroup); path.length > base.length; path = dirname(path)) {
      if (!(await isRemoved(path)) || !withParents()) break;
      // The kubelet has made those of the other classes too.
      for (const name of ['burstable', 'besteffort']) await isRemoved(join(dirname(path), name));
    }
}

function isRemoved(path: string): Promise<boolean> {
  return rmdir(path).then(
    () => true,
    ({ code }: NodeJS.ErrnoException) => code === 'ENOENT',
  );
}

/** The kernel answers from memory: the thread pool would cost more than the read. */
async function read(path: string): Promise<string | undefined> {
  return ifAlive(() => readFileSync(path, 'utf8'));
}
