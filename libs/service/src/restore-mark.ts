import type { Disk } from '@orrery/runtime';

const path = 'restored';

/** Notes on a stopped node service's disk that the cluster's objects were replaced: at its next start it takes its state from them. */
export function markRestored(disk: Disk): Promise<void> {
  return disk.writeFile(path, new Uint8Array());
}

/** Runs `adopt` if the disk is marked, and removes the mark once that has succeeded. */
export async function whenRestored(disk: Disk, adopt: () => Promise<void>): Promise<void> {
  if ((await disk.readFile(path)) === undefined) return;
  await adopt();
  await disk.remove(path);
}
