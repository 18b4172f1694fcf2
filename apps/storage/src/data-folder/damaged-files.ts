import { type Disk, DiskFullError } from '@orrery/runtime';
import { SNAPSHOT_FOLDER } from '../snapshot/snapshot-files.ts';
import { LOG_END_FILE } from '../wal/log-end-mark.ts';
import { WAL_FOLDER } from '../wal/wal-segment.ts';
import { FORMAT_FILE } from './data-format.ts';

/** Has a numbered directory for each time that damage was found. Nothing in it is ever read or deleted. */
const DAMAGED_FOLDER = 'damaged';
/** Exists while the member's log is known to contradict the leader's, and says how. */
export const DIVERGED_FILE = 'diverged';

/** The first unused directory. One that has only a `format.json` is of a repair that failed to begin. */
export async function nextDamagedFolder(disk: Disk): Promise<string> {
  for (let number = 1; ; number++) {
    const folder = `${DAMAGED_FOLDER}/${number}`;
    if ((await disk.list(folder)).every((name) => name === FORMAT_FILE)) return folder;
  }
}

/** Moves single files that the member can do without. One that is gone already is skipped, and on a full disk all may stay. */
export async function setAside(disk: Disk, paths: readonly string[]): Promise<void> {
  if (paths.length === 0) return;
  const folder = await nextDamagedFolder(disk);
  for (const path of paths) {
    await disk.rename(path, `${folder}/${path}.damaged`).catch((error: unknown) => {
      if (!(error instanceof DiskFullError) && (error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    });
  }
}

/** Moves the log, the snapshots and what describes them. It can be repeated after a crash. */
export async function setAllAside(disk: Disk, folder: string): Promise<void> {
  for (const path of await stateFiles(disk)) await disk.rename(path, `${folder}/${path}`);
}

/** The paths of the log, the snapshots and what describes them. */
export async function stateFiles(disk: Disk): Promise<string[]> {
  const paths: string[] = (await disk.list('')).filter((name) => name === LOG_END_FILE || name === DIVERGED_FILE);
  for (const from of [WAL_FOLDER, SNAPSHOT_FOLDER]) {
    paths.push(...(await disk.list(from)).map((name) => `${from}/${name}`));
  }
  return paths;
}
