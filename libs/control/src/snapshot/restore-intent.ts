import type { Disk } from '@orrery/runtime';
import { encodeSnapshot, openSnapshot, type Snapshot, type SnapshotVault, sealSnapshot } from './snapshot-file.ts';

/** Exists from a restore's first write to its last. It is a copy, because the named snapshot may be replaced meanwhile. */
export const restoreIntentFile = 'restoring.snapshot';

export async function beginRestore(disk: Disk, snapshot: Snapshot, vault: SnapshotVault | undefined): Promise<void> {
  if (vault) return disk.writeFile(restoreIntentFile, await sealSnapshot(snapshot, vault));
  const encode = () => encodeSnapshot(snapshot);
  const size = snapshot.objects.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
  return disk.writeFileOnRead?.(restoreIntentFile, size, encode) ?? disk.writeFile(restoreIntentFile, encode());
}

export function endRestore(disk: Disk): Promise<void> {
  return disk.remove(restoreIntentFile);
}

/** The snapshot of a restore that a crash has interrupted. Throws `SnapshotError`. */
export async function interruptedRestore(disk: Disk, vault: SnapshotVault | undefined): Promise<Snapshot | undefined> {
  const bytes = await disk.readFile(restoreIntentFile);
  return bytes && openSnapshot(bytes, `${restoreIntentFile} in the data directory`, vault);
}
