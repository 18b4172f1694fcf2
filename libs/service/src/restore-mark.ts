import type { controlv1 } from '@orrery/proto';
import type { Disk } from '@orrery/runtime';

const path = 'restored';

/** A provider whose service need not restart for a restore, found as `HealthCheck` is. Both throw `OrderRefusedError` where it does need to. */
export interface RestoreFollower {
  beginRestore(order: controlv1.BeginRestore): Promise<void>;
  endRestore(order: controlv1.EndRestore): Promise<void>;
}

/** Notes on a stopped or paused node service's disk that the cluster's objects were replaced: when it goes on, it takes its state from them. */
export function markRestored(disk: Disk): Promise<void> {
  return disk.writeFile(path, new Uint8Array());
}

export async function isMarkedRestored(disk: Disk): Promise<boolean> {
  return (await disk.readFile(path)) !== undefined;
}

/** Runs `adopt` if the disk is marked, and removes the mark once that has succeeded. */
export async function whenRestored(disk: Disk, adopt: () => Promise<void>): Promise<void> {
  if (!(await isMarkedRestored(disk))) return;
  await adopt();
  await disk.remove(path);
}
