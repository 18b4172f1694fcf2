import type { Milliseconds } from '@orrery/runtime';

/** What a reconciler says when it has ended without an error. */
export type Outcome =
  | {
      /** Whether the reconcile is done or runs again. */
      readonly kind: 'done';
    }
  | { readonly kind: 'requeue-after'; readonly delay: Milliseconds; readonly isRoutine?: true };

/** The observed state is as desired, or the next change of it will bring us back. Forgets earlier failures. */
export function done(): Outcome {
  return { kind: 'done' };
}

/** Look again in `delay` milliseconds even if nothing changes: for deadlines and expiries, never for polling. Forgets earlier failures. */
export function requeueAfter(delay: Milliseconds): Outcome {
  return { kind: 'requeue-after', delay };
}

/** As `requeueAfter`, for a periodic check that finds the same while nothing else happens. A long advance of the clock skips such runs. */
export function recheckAfter(delay: Milliseconds): Outcome {
  return { kind: 'requeue-after', delay, isRoutine: true };
}

/** Look again after the shortest of `delays`; done where there is none. */
export function requeueAfterShortest(delays: readonly (Milliseconds | undefined)[]): Outcome {
  const known = delays.filter((delay) => delay !== undefined);
  return known.length === 0 ? done() : requeueAfter(Math.min(...known));
}
