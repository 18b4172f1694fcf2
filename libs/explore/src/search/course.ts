import { storyText } from '@orrery/testing/trials';
import { baselineText } from '../baseline/baseline-text.ts';
import { diagnose } from '../baseline/diagnosis.ts';
import { checkLoopbackUse } from '../baseline/host-needed.ts';
import { pendingPods } from '../baseline/pending-pods.ts';
import { unusedOperands } from '../baseline/unused-operands.ts';
import { type Expectation, expectationsOf } from '../plans/calm-runs.ts';
import { planTrials } from '../plans/plan-trials.ts';
import type { TrialKind, TrialPlan } from '../plans/trial-plan.ts';
import { ExploreError, type Scenario } from '../scenario/scenario.ts';
import type { TrialOutcome } from '../trial/trial-order.ts';

export interface BaselineOptions {
  readonly scenario: Scenario;
  readonly kinds: readonly TrialKind[];
  /** Instead of the planned trials. */
  readonly replay: TrialPlan | undefined;
  readonly seed: number;
  /** The user has not asked for the operator's pod, so the caller tries the host after a `HostNeededError`. */
  readonly mayUseHost: boolean;
  onNote(text: string): void;
}

/** What the search does for the baseline. */
export interface BaselineRunner {
  /** How many trials can run at once now. */
  jobs(): number;
  /** Runs a trial, and confirms and reports its findings. Rejects when the search ends. */
  attempt(plan: TrialPlan): Promise<TrialOutcome>;
  hasFindings(): boolean;
}

export interface Baseline {
  /** Of the cluster after each step. */
  readonly snapshots: readonly Uint8Array[];
  readonly expectations: Expectation[];
  /** In the order in which to try them. */
  readonly plans: readonly TrialPlan[];
  readonly prunedCount: number;
  /** Why the baseline looks stuck or idle, one line each. With any, the run is inconclusive. */
  readonly warnings: readonly string[];
}

export const baselineRunCount = 3;

/** Runs the steps without faults, and plans trials from that. Undefined if findings show that the operator fails even so. */
export async function learnBaseline(options: BaselineOptions, runner: BaselineRunner): Promise<Baseline | undefined> {
  const { scenario, kinds, seed, replay, onNote } = options;
  const to = replay?.to ?? scenario.steps.length - 1;
  const attemptCalm = (number: number) => runner.attempt({ name: `calm ${number}`, from: 0, to, chances: [] });
  const numbers = Array.from({ length: baselineRunCount }, (_, index) => index + 1);
  const outcomes: TrialOutcome[] = [];
  const failed = () => outcomes.find(({ observed }) => observed.length <= to);
  const isDenied = () => runner.hasFindings() && !outcomes[0]?.observed.some(({ writes }) => writes.length > 0);
  while (numbers.length > 0 && !failed() && !isDenied())
    outcomes.push(...(await Promise.all(numbers.splice(0, runner.jobs()).map(attemptCalm))));
  if (failed()) {
    if (runner.hasFindings()) return undefined;
    const { headline, detail } = failed()?.findings.at(-1) ?? {};
    throw new ExploreError(
      storyText(
        `a baseline run has failed, but not each time: ${headline}`,
        failed()?.lines ?? [],
        detail,
        'An operator that is only slow needs a longer --requeue-wait or --timeout.',
      ),
    );
  }
  const calm = outcomes[0]?.observed ?? [];
  const writeCount = calm.flatMap(({ writes }) => writes).length;
  if (isDenied()) return undefined;
  const runs = outcomes.map(({ observed }) => observed);
  const diagnosis = diagnose(scenario, runs);
  const pending = pendingPods(scenario, runs);
  for (const warning of [...pending, ...(await unusedOperands(scenario, calm))]) onNote(`WARNING: ${warning}`);
  const text = baselineText(scenario.steps, calm, diagnosis);
  if (options.mayUseHost) checkLoopbackUse(text);
  if (calm.length > 0) onNote(text);
  if (writeCount === 0 && replay === undefined) {
    throw new ExploreError(
      'the operator has changed nothing in any step: does it watch the kind and the namespace of these objects?',
    );
  }
  const { plans, prunedCount } = replay ? { plans: [replay], prunedCount: 0 } : planTrials(scenario, calm, kinds, seed);
  if (!replay && kinds.includes('field') && !plans.some(({ field }) => field))
    onNote('There are no field trials: no sample has a CRD that declares fields under spec.');
  const watched = [...new Set(calm.flatMap((step) => step.watched))].sort().join(', ') || 'nothing';
  if (calm.some(({ ending }) => ending.timing?.followsClock))
    onNote("The operator follows the cluster's clock, so its waits are skipped.");
  onNote(`The operator makes ${writeCount} writes in ${calm.length} steps, and watches ${watched}.`);
  return {
    snapshots: calm.map(({ snapshot }) => snapshot),
    expectations: expectationsOf(runs).map((expectation, step) => ({ ...expectation, doubt: diagnosis.doubts[step] })),
    plans,
    prunedCount,
    warnings: [...diagnosis.warnings, ...pending],
  };
}
