import { existsSync, statfsSync } from 'node:fs';
import { join } from 'node:path';

/** With less, the files that a start writes do not fit. */
const freeBytesMin = 1024 * 1024;

/** Names the full disk, if the data directory has one. Its parts may be mounted from other disks. */
export function fullDiskIn(root: string): string | undefined {
  const full = ['', 'run', 'services', 'nats', 'logs'].map((name) => join(root, name)).find(isFull);
  return full && `the disk of ${full} is full; free some space and repeat the command`;
}

function isFull(path: string): boolean {
  if (!existsSync(path)) return false;
  const { blocks, bavail, bsize } = statfsSync(path);
  // Some file systems report no size.
  return blocks > 0 && bavail * bsize < freeBytesMin;
}
