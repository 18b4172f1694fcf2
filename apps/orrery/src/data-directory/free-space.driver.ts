import { readdirSync, statfsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { UnitStatus } from '@orrery/cluster/basics';
import { containerHostSocket, orElse, systemProcesses } from '@orrery/runtime';
import { dockerDisk } from './docker-disk.ts';

/** With less free space a disk counts as full: a failed write may leave a few blocks unused. */
const freeBytesMin = 1024 * 1024;
/** Reaches `nats/nats-1/jetstream` and `services/storage-1/wal`, but not the volumes of pods. */
const depthMax = 3;

/** The topmost directory of each full file system in the data directory, relative to it. */
export function fullDirectories(root: string): string[] {
  return mountsIn(root, '.', depthMax).filter((directory) => orElse(() => isFull(join(root, directory)), false));
}

/** What a failed command says about a full disk, if the data directory has one. */
export function fullDiskIn(root: string): string | undefined {
  const [full] = fullDirectories(root);
  return full && `${diskOf(join(root, full))} is full; free some space and repeat the command`;
}

/** Its name in messages. A user of `--driver docker` knows no path of the container. */
export function diskOf(path: string): string {
  return containerHostSocket() ? dockerDisk : `the disk of ${path}`;
}

/** The directories that are on another device than their parent. Symbolic links are followed. */
function mountsIn(root: string, directory: string, depth: number, parentDevice?: number): string[] {
  const path = join(root, directory);
  // It may have just been removed, or belong to another user.
  const stats = orElse(() => statSync(path), undefined);
  if (!stats?.isDirectory()) return [];
  const entries = depth > 0 ? orElse(() => readdirSync(path, { withFileTypes: true }), []) : [];
  const below = entries
    .filter((entry) => !entry.isFile())
    .flatMap(({ name }) => mountsIn(root, join(directory, name), depth - 1, stats.dev));
  return stats.dev === parentDevice ? below : [directory, ...below];
}

/** A total of zero means that the file system has no such limit. Root may also use the reserved blocks. */
function isFull(path: string): boolean {
  const { blocks, bsize, bfree, bavail, files, ffree } = statfsSync(path);
  const free = process.getuid?.() === 0 ? bfree : bavail;
  return (free * bsize < freeBytesMin && free < blocks / 2) || (files > 0 && ffree === 0);
}

/** For volumes and images, which are written without a sync of each file. Only Linux has them. */
export async function syncFileSystem(root: string): Promise<void> {
  if (process.platform === 'linux') await systemProcesses.run('sync', ['-f', root]);
}

/** An unhealthy row of `orrery status` for each full file system in the data directory, named after its topmost directory. */
export function fullDisks(root: string): UnitStatus[] {
  return fullDirectories(root).map((directory) => ({
    service: 'disk',
    instance: directory === '.' ? 'data-directory' : directory,
    state: 'running',
    processId: 0,
    healthy: false,
    reason: 'DiskFull',
    message: `the disk is full; free space ${containerHostSocket() ? `on ${dockerDisk}` : `in ${join(root, directory)}`}`,
    version: '',
  }));
}
