import type { ObjectKey } from '@orrery/api/objects';
import type { LeaseGuard, WriteCause } from '@orrery/client';
import type { Logger } from '@orrery/runtime';
import type { ReconcileContext } from '../reconciler/reconciler.ts';
import type { TrackedApi } from './tracked-api.ts';

/** One reconcile of a key. */
export interface Run {
  readonly key: ObjectKey;
  /** The key as text. */
  readonly id: string;
  readonly api: TrackedApi;
  readonly cause: WriteCause & { readonly reconcileId: string };
  /** It has found its signal aborted because the Lease was in doubt, so it may have left work undone. */
  isInterrupted: boolean;
}

/** After a stall of the process no timer has run yet that could abort `signal`, so reading it checks the Lease. */
export function runContext(
  run: Run,
  signal: AbortSignal,
  logger: Logger,
  lease: LeaseGuard | undefined,
): ReconcileContext {
  const { api, cause } = run;
  if (lease === undefined) return { signal, api, logger, cause };
  return {
    get signal() {
      if (signal.aborted || !(run.isInterrupted || lease.isOutlived || lease.isOverdue)) return signal;
      run.isInterrupted = true;
      api.revoke();
      return AbortSignal.abort();
    },
    api,
    logger,
    cause,
  };
}
