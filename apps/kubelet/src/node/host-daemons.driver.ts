import { readdir, readlink } from 'node:fs/promises';
import { uptime } from 'node:os';
import { processStat } from '@orrery/runtime';
import { nanosecondsPerTick, textOf } from './host-files.driver.ts';
import type { DaemonUsage } from './machine.ts';

/** What the processes of kubelet and runtime use. They have no cgroups of their own, so one process that is both counts for both. */
export class HostDaemons {
  /** The link in `/proc/PID/fd` at which the runtime listened last: looking through all processes takes long. */
  private listener: string | undefined;

  /** Without `criSocket` the runtime is in this process. */
  constructor(private readonly criSocket: string | undefined) {}

  async usage(): Promise<DaemonUsage[]> {
    const found = await Promise.all([
      processUsage('kubelet', 'self'),
      this.runtimeProcess().then((id) => (id === undefined ? undefined : processUsage('runtime', id))),
    ]);
    return found.filter((usage) => usage !== undefined);
  }

  /** Undefined where the kubelet cannot see it, as from another network or PID namespace. */
  private async runtimeProcess(): Promise<string | undefined> {
    if (this.criSocket === undefined) return 'self';
    const socket = listeningSocket(await textOf('/proc/net/unix'), this.criSocket);
    if (socket === undefined) return undefined;
    if (this.listener === undefined || (await targetOf(this.listener)) !== socket) this.listener = await linkTo(socket);
    return this.listener?.split('/')[2];
  }
}

/** As the links of file descriptors name it. Sockets of accepted connections have the path too, but not the flag of a listener. */
function listeningSocket(table: string, path: string): string | undefined {
  const listeners = [...table.matchAll(/^\S+ \S+ \S+ 00010000 \S+ \S+ +(\d+) (.*)$/gm)];
  const inode = listeners.find(([, , bound]) => bound === path)?.[1];
  return inode && `socket:[${inode}]`;
}

async function linkTo(socket: string): Promise<string | undefined> {
  for (const id of (await readdir('/proc')).filter((name) => /^\d+$/.test(name))) {
    const links = (await readdir(`/proc/${id}/fd`).catch(() => [])).map((name) => `/proc/${id}/fd/${name}`);
    const index = (await Promise.all(links.map(targetOf))).indexOf(socket);
    if (index >= 0) return links[index];
  }
  return undefined;
}

function targetOf(link: string): Promise<string | undefined> {
  return readlink(link).catch(() => undefined);
}

async function processUsage(name: DaemonUsage['name'], id: string): Promise<DaemonUsage | undefined> {
  const [stat, status] = [processStat(id), await textOf(`/proc/${id}/status`)];
  if (!stat || status === '') return undefined;
  const bytes = (key: string) => Number(new RegExp(`^${key}:\\s+(\\d+)`, 'm').exec(status)?.[1] ?? 0) * 1024;
  return {
    name,
    upFor: uptime() * 1000 - (stat.startTicks * nanosecondsPerTick) / 1e6,
    cpuNanoseconds: stat.cpuTicks * nanosecondsPerTick,
    memoryUsageBytes: bytes('VmRSS'),
    memoryWorkingSetBytes: bytes('VmRSS'),
    // In a cgroup's statistics, which upstream reports, "rss" leaves mapped files out.
    memoryRssBytes: bytes('RssAnon'),
    pageFaults: stat.minorFaults + stat.majorFaults,
    majorPageFaults: stat.majorFaults,
  };
}
