import type { Repair } from '../data-folder/data-format.ts';
import { LOG_END_FILE } from '../wal/log-end-mark.ts';
import { WalCorruptedError, type WalDamageError } from '../wal/wal-errors.ts';

// What an operator is told about damage. `folder` is the member's directory.

/** The member cannot be repaired from others. Nothing was changed. */
export class UnrepairableError extends Error {
  override readonly name = 'UnrepairableError';
  constructor(damage: WalDamageError, cure: string) {
    super(`${damage.message}; ${cure}`, { cause: damage });
  }
}

export function cureOfSoleMember(damage: WalDamageError, folder: string): string {
  const restore =
    'no other member has a copy, so restore a backup into a new data directory (orrery restore BACKUP --data NEW)';
  if (!(damage instanceof WalCorruptedError && damage.isShortened)) return restore;
  return `${restore}; or, to continue without the lost writes, copy the data folder ${folder} elsewhere, and then delete its file ${LOG_END_FILE}`;
}

const needsQuorum = 'a quorum of the other members: start them, or see "Damaged disks" in the storage guide';

export function waitingReport(damage: Error): string {
  return `${damage.message}; it neither votes nor serves, and repairs itself from ${needsQuorum}`;
}

/** The cause of a repair that only a deployed member begins. */
export const LOST_FOLDER = 'its data folder was lost';

export function repairReport({ cause, keptIn }: Repair, hasLeader: boolean): string {
  if (cause === LOST_FOLDER)
    return hasLeader
      ? `${cause}, and it is catching up from the leader`
      : `${cause}, and it needs a quorum of the other members: start them, or if a majority has lost its data, run orrery deployment reset-quorum with the deployment's directory`;
  const state = hasLeader ? 'is catching up from the leader' : `needs ${needsQuorum}`;
  return `${cause}; the damaged files are kept in its directory ${keptIn}, and the repair ${state}`;
}

export function divergenceReport(cause: string, folder: string): string {
  return (
    `diverged: ${cause}; it may have acknowledged writes that the other members have lost, so it neither votes nor serves; ` +
    `to take the leader's history, stop this member, move the directory log out of the data folder ${folder}, and start it; ` +
    'to keep its own, see "Damaged disks" in the storage guide'
  );
}
