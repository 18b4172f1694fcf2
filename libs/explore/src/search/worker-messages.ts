import type { Scenario } from '../scenario/scenario.ts';
import type { TrialOrder } from '../trial/trial-order.ts';

export type WorkerRequest = { readonly install: Scenario } | { readonly trial: TrialOrder };

/** A worker's first message has no result, and says that it takes requests. */
export interface WorkerResponse {
  /** In place of a result: whether the running trial now only waits for a timer. */
  readonly isWaiting?: boolean;
  readonly result?: unknown;
  readonly failure?: { readonly message: string; readonly isPortConflict: boolean };
}
