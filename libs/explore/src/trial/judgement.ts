import type { TrialFinding } from '../plans/trial-record.ts';

/** The outcome of one part of a trial: a step, a restart, a situation, or changes of fields. */
export type Judgement =
  | { readonly kind: 'passed' }
  /** It could not be brought about, as when the API server rejects it. */
  | { readonly kind: 'skipped' }
  | { readonly kind: 'failed'; readonly finding: TrialFinding }
  /** A comparison was left out, because the operator looks stuck or idle. `finding` is what another check has shown all the same. */
  | { readonly kind: 'unjudged'; readonly finding?: TrialFinding | undefined };

export const passed: Judgement = { kind: 'passed' };
export const skipped: Judgement = { kind: 'skipped' };
export const unjudged: Judgement = { kind: 'unjudged' };

export function failed(finding: TrialFinding): Judgement {
  return { kind: 'failed', finding };
}

export function passedUnless(finding: TrialFinding | undefined): Judgement {
  return finding ? failed(finding) : passed;
}
