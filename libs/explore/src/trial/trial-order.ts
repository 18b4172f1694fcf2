import type { Host } from '@orrery/runtime';
import type { TestCluster } from '@orrery/testing';
import type { Chance, StoryLine } from '@orrery/testing/trials';
import type { ExploredOperator } from '../operator/explored-operator.ts';
import type { Expectation, ObservedStep } from '../plans/calm-runs.ts';
import type { Fault, TrialPlan } from '../plans/trial-plan.ts';
import type { TrialFinding, TrialRecord } from '../plans/trial-record.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { Baseline, State } from '../state/comparison.ts';
import type { LiveObjects } from '../state/live-objects.ts';
import type { ScreeningResult } from '../updates/screening.ts';

export interface TrialOrder {
  readonly scenario: Scenario;
  readonly plan: TrialPlan;
  /** Of the cluster before the plan's first step. */
  readonly snapshot: Uint8Array;
  /** By step. Without them this is a calm run, which is only observed. */
  readonly expectations?: readonly Expectation[] | undefined;
  /** The state before the first step. */
  readonly initial: Baseline | undefined;
  /** The headlines of the baseline's findings, which every trial would have. */
  readonly known: readonly string[];
  /** It may begin on the cluster of an earlier trial. */
  readonly mayReuse: boolean;
  /** A later trial may begin on its cluster. */
  readonly mayKeep: boolean;
  readonly seed: number;
  /** The file for the cluster's history, in case of a finding. */
  readonly recording?: string | undefined;
}

export interface TrialOutcome {
  /** Denied requests, and last what has ended the trial. */
  readonly findings: readonly TrialFinding[];
  /** The operator's output. Empty without findings. */
  readonly log: string;
  /** The cluster's history, in case of a finding. */
  readonly recording?: Uint8Array;
  /** The sentences of `orrery why` at its end, in case of a finding. */
  readonly problems?: readonly string[] | undefined;
  readonly lines: readonly StoryLine[];
  readonly struck: readonly Chance<Fault>[];
  /** The last step that has begun. */
  readonly step: number;
  /** No fault has struck, and the API server has accepted no change of a field. */
  readonly isVoid: boolean;
  /** A comparison was left out, because the operator looks stuck or idle. */
  readonly isUnjudged: boolean;
  /** Cluster or operator are in a state that no later trial should begin in. */
  readonly isSpoiled: boolean;
  readonly noise: TrialRecord['noise'];
  /** Of a calm run: the steps that it has completed. */
  readonly observed: readonly ObservedStep[];
  /** Of a calm run: the state before them. */
  readonly initial: State | undefined;
  readonly screened: ScreeningResult | undefined;
  /** It ran on the cluster of an earlier trial. */
  readonly isReused: boolean;
  readonly seconds: number;
}

/** A running trial. Clock and timers are real. */
export interface TrialContext extends TrialOrder, Pick<Host, 'clock' | 'timers'> {
  readonly cluster: TestCluster;
  readonly objects: LiveObjects;
  readonly operator: ExploredOperator;
  readonly record: TrialRecord;
  /** Whether it now only waits for a timer. */
  onWait(isWaiting: boolean): void;
}
