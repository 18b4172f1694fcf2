import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ifAlive, processStat } from '@orrery/runtime';

/**
 * The processes of the containers with these folders, parents before their children. It needs no cgroup: each container's root is a file system of its
 * own. A process that has changed its root counts by its parent.
 */
export function containerMembers(folders: readonly string[]): number[] {
  const devices = new Set(folders.flatMap((folder) => rootDeviceOf(folder) ?? []));
  if (devices.size === 0) return [];
  const all = readdirSync('/proc').map(Number).filter(Boolean);
  const inside = new Set(all.filter((pid) => devices.has(deviceOf(`/proc/${pid}/root/`) ?? -1)));
  const children = Map.groupBy(all, parentOf);
  const members = new Set([...inside].filter((pid) => !inside.has(parentOf(pid))));
  for (const pid of members) for (const child of children.get(pid) ?? []) members.add(child);
  return [...members];
}

/** One that has exited meanwhile is no error. */
export function signalEach(processIds: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of processIds) {
    try {
      process.kill(pid, signal);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  }
}

function rootDeviceOf(folder: string): number | undefined {
  const mounted = deviceOf(join(folder, 'bundle', 'rootfs'));
  if (mounted !== undefined && mounted !== (deviceOf(folder) ?? mounted)) return mounted;
  // With `hostUsers: false` only the shim has the mount. The ID may be another process's by now.
  const pid = Number(textOf(join(folder, 'pid')));
  if (!textOf(`/proc/${parentOf(pid)}/cmdline`).includes(basename(folder))) return undefined;
  const device = deviceOf(`/proc/${pid}/root/`);
  return device === deviceOf('/') ? undefined : device;
}

function parentOf(pid: number): number {
  return processStat(pid)?.parent ?? Number.NaN;
}

function deviceOf(path: string): number | undefined {
  return ifAlive(() => statSync(path).dev);
}

function textOf(path: string): string {
  return ifAlive(() => readFileSync(path, 'utf8')) ?? '';
}
