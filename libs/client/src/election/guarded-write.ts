import { AbortedError, awaited, type Task } from '@orrery/runtime';
import type { LeaseGuard, Tenure } from './lease-guard.ts';
import { isDeposed } from './term.ts';

/** A write that is rejected although the Lease is held has met a Lease that was deleted and created again. */
const attemptsMax = 3;

/** Sends a write that began in `tenure` with its term, and not while the Lease is in doubt. Throws `AbortedError` once that tenure is over. */
export function* guardedWrite<R>(
  lease: LeaseGuard,
  tenure: Tenure | undefined,
  send: (term: string | undefined) => Task<R>,
): Task<R> {
  for (let attempt = 1; ; attempt++) {
    if (lease.isOutlived) yield* awaited(lease.confirmed());
    if (lease.tenure !== tenure) throw new AbortedError('the term as leader');
    try {
      return yield* send(tenure?.term);
    } catch (error) {
      if (!isDeposed(error) || attempt === attemptsMax) throw error;
      if (lease.tenure === tenure) tenure?.rejected();
    }
  }
}
