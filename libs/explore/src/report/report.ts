import type { SavedFinding } from '../findings/saved-finding.ts';
import type { Fault, TrialKind } from '../plans/trial-plan.ts';

export interface TrialResult {
  readonly name: string;
  readonly seconds: number;
  /** `skipped`: its fault was not reached, or its values were rejected. `unjudged`: the operator or its baseline was stuck. `unconfirmed`, `accepted`: its finding is. */
  readonly status: 'passed' | 'failed' | 'skipped' | 'unjudged' | 'unconfirmed' | 'accepted';
  readonly headlines: readonly string[];
  /** It ran on the cluster and operator of an earlier trial. */
  readonly isReused?: boolean;
}

/** The trials that a pass should rest on, as far as the flags select them. */
export interface CorePlan {
  readonly planned: number;
  /** Those whose fault did not strike, or whose values were rejected. */
  readonly skipped: number;
  /** What is missing; empty if it was completed. */
  readonly gaps: readonly string[];
  /** By the kind of each sample, the fields of its generated update. */
  readonly updates: Readonly<Record<string, readonly string[]>>;
  /** From the start of the exploration until its last trial has ended. */
  readonly seconds: number | undefined;
}

export interface ExploreReport {
  readonly verdict: 'passed' | 'failed' | 'inconclusive';
  /** Left out for a replay. */
  readonly core?: CorePlan | undefined;
  /** Why a lack of findings would not be a pass. */
  readonly inconclusive: readonly string[];
  /** Confirmed, and not accepted. */
  readonly findings: readonly SavedFinding[];
  readonly unconfirmed: readonly SavedFinding[];
  readonly accepted: readonly SavedFinding[];
  /** The lines of the file of accepted findings that no trial has shown. */
  readonly acceptedNotSeen: readonly string[];
  /** The runs of the baseline too. */
  readonly trials: readonly TrialResult[];
  /** How often each fault has struck, without the trials that confirm findings. */
  readonly faults: Partial<Record<Fault, number>>;
  /** The planned trials that have not begun, or were abandoned. */
  readonly notTried: Partial<Record<TrialKind, number>>;
  /** For this shard. */
  readonly planned: number;
  readonly inOtherShards: number;
  readonly pruned: number;
}

/** The trials of `progress` get the status of the findings that name them. */
export function reportOf(progress: Omit<ExploreReport, 'verdict'>): ExploreReport {
  const { findings, unconfirmed, accepted } = progress;
  const named = (some: readonly SavedFinding[], status: TrialResult['status']) =>
    some.flatMap(({ trials }) => trials.map((name) => [name, status] as const));
  const statuses = new Map([
    ...named(accepted, 'accepted'),
    ...named(unconfirmed, 'unconfirmed'),
    ...named(findings, 'failed'),
  ]);
  const trials = progress.trials.map((trial) => ({
    ...trial,
    status: (trial.headlines.length > 0 && statuses.get(trial.name)) || trial.status,
  }));
  const open = unconfirmed.filter(({ retries, hasRepeated }) => retries === 0 || hasRepeated);
  const inconclusive = [
    ...progress.inconclusive,
    ...open.map(({ title }) => `a finding is neither confirmed nor ruled out: ${title}`),
  ];
  const verdict = findings.length > 0 ? 'failed' : inconclusive.length > 0 ? 'inconclusive' : 'passed';
  return { verdict, ...progress, inconclusive, trials };
}
