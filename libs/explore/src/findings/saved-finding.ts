import type { Fault } from '../plans/trial-plan.ts';

/** What one run has shown, as it is saved. */
export interface SavedFailure {
  readonly headline: string;
  /** The headline with its faults. */
  readonly title: string;
  readonly faults: readonly Fault[];
  /** The whole report, for people. */
  readonly story: string;
  /** Paths. */
  readonly report: string;
  readonly plan: string;
  readonly recording: string;
  readonly log: string;
}

/** The failures that seem to have one cause. */
export interface SavedFinding extends SavedFailure {
  /** The lines that accept it, with all that is related. */
  readonly identities: readonly string[];
  /** The names of the trials that have shown it. */
  readonly trials: readonly string[];
  /** Its other symptoms and triggers, which need no confirmation of their own. */
  readonly related: readonly SavedFailure[];
  /** Completed attempts to confirm it. */
  readonly retries: number;
  /** In one of them it has outlasted a longer wait. */
  readonly hasRepeated: boolean;
}
