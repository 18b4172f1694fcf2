import type { Rest } from './rest.ts';
import type { TrialContext } from './trial-order.ts';
import type { Verdict } from './verdict.ts';

/** A trial that has taken its steps. */
export interface TrialParts {
  readonly context: TrialContext;
  readonly rest: Rest;
  readonly verdict: Verdict;
}
