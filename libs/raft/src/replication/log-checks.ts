import type { LogPoint, RaftLog } from '../log/raft-log.ts';
import { DivergedError, LostEntriesError } from '../raft-error.ts';

// Neither check can fail while disks keep what they have synced. They catch the damage that a member cannot see on its own disk.

/** A leader has every committed entry (3.6.1). `point`: an entry of its log; a term of 0 says nothing. Throws `DivergedError`. */
export function mustAgreeWithLeader(log: RaftLog, { index, term }: LogPoint): void {
  if (term === 0 || index > log.committed) return;
  const own = log.term(index);
  // The term of a discarded entry is unknown, but terms never decrease along a log.
  const differs = own === undefined ? term > (log.term(log.offset) ?? 0) : term !== own;
  if (differs) throw new DivergedError(index, term, log.committed);
}

/** `point`: an entry that this member has acknowledged to the leader; a term of 0 is unknown. Throws `LostEntriesError` and `DivergedError`. */
export function mustHaveAcknowledged(log: RaftLog, point: LogPoint): void {
  const { index, term } = point;
  if (index <= log.committed) mustAgreeWithLeader(log, point);
  else if (index > log.lastIndex || (term !== 0 && log.term(index) !== term)) throw new LostEntriesError(index);
}
