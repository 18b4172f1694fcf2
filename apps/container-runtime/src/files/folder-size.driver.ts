import { lstatSync, readdirSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';

export interface FolderSize {
  readonly bytes: number;
  readonly inodes: number;
}

/** Files are looked at without the thread pool, which costs five times as much; other work gets its turn after so many. */
const filesPerTurn = 200;

/** What a folder takes on its disk. Links are not followed, and a file with several names counts once. */
export async function folderSize(folder: string): Promise<FolderSize> {
  const size = { bytes: 0, inodes: 0 };
  const linked = new Set<number>();
  const waiting = [Buffer.from(folder).toString('latin1')];
  for (let path = waiting.pop(), looks = 1; path !== undefined; path = waiting.pop(), looks++) {
    if (looks % filesPerTurn === 0) await setImmediate();
    const { stats, names = [] } = look(path);
    if (!stats || linked.has(stats.ino)) continue;
    if (stats.nlink > 1) linked.add(stats.ino);
    size.bytes += stats.blocks * 512;
    size.inodes++;
    for (const name of names) waiting.push(`${path}/${name}`);
  }
  return size;
}

/** Nothing for a file that has gone meanwhile. Latin-1 carries names that are no UTF-8. */
function look(path: string) {
  try {
    const bytes = Buffer.from(path, 'latin1');
    const stats = lstatSync(bytes);
    return { stats, names: stats.isDirectory() ? readdirSync(bytes, 'latin1') : [] };
  } catch {
    return {};
  }
}
