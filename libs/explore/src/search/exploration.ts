import { type Milliseconds, SystemClock, Turns } from '@orrery/runtime';
import { storyText } from '@orrery/testing/trials';
import { type Expectation, expectationsOf } from '../plans/calm-runs.ts';
import { planTrials } from '../plans/plan-trials.ts';
import type { TrialKind, TrialPlan } from '../plans/trial-plan.ts';
import { ExploreError, type Scenario } from '../scenario/scenario.ts';
import { serviceWebhooksOf } from '../scenario/webhooks.ts';
import type { TrialOutcome } from '../trial/trial-order.ts';
import { confirm, type Failure, type RunOptions } from './confirm.ts';
import type { FindingFiles } from './finding-files.driver.ts';
import type { ExploreReport, SavedFinding } from './report.ts';
import { WorkerPool } from './worker-pool.ts';

export interface ExploreOptions {
  readonly scenario: Scenario;
  readonly kinds: readonly TrialKind[];
  /** Instead of the planned trials. */
  readonly replay: TrialPlan | undefined;
  readonly seed: number;
  readonly jobs: number;
  /** No trial begins later; findings are still confirmed. */
  readonly budget: Milliseconds;
  readonly failFast: boolean;
  readonly files: FindingFiles;
  /** The arguments with which Node calls `serveTrials`. */
  readonly workerProgram: readonly string[];
  onNote(text: string): void;
  onTrial(name: string): void;
  onFinding(finding: SavedFinding): void;
}

const calmRunCount = 3;

/** Learns from calm runs, plans trials, and confirms what they find. */
export class Exploration {
  /** Grows while it runs. */
  readonly report: ExploreReport = { findings: [], trials: [], faults: {}, planned: calmRunCount, pruned: 0 };
  private readonly clock = new SystemClock();
  private readonly pool: WorkerPool;
  /** By headline. */
  private readonly confirmations = new Turns();
  /** Of the cluster before each step, and after the last. */
  private readonly snapshots: Uint8Array[] = [];
  private expectations: Expectation[] | undefined;
  /** Every later trial would have these too. */
  private calmHeadlines: readonly string[] = [];
  private runCount = 0;
  private isStopped = false;

  constructor(private readonly options: ExploreOptions) {
    // They have one port, and trust the CA of one worker.
    const hasWebhooks = options.scenario.installation.some(({ object }) => serviceWebhooksOf(object).length > 0);
    this.pool = new WorkerPool(options.workerProgram, hasWebhooks ? 1 : options.jobs, options.onNote);
  }

  /** Throws `ExploreError`. No process is left in any case. */
  async run(): Promise<void> {
    const { scenario, budget, failFast, files } = this.options;
    const end = this.clock.monotonic() + budget;
    try {
      files.prepare();
      this.snapshots.push(await this.pool.install(scenario));
      const plans = await this.learn();
      const goesOn = (lane: number) =>
        lane < this.pool.jobs && this.clock.monotonic() < end && !(failFast && this.report.findings.length > 0);
      const lanes = Array.from({ length: this.pool.jobs }, async (_, lane) => {
        while (plans.length > 0 && goesOn(lane)) await this.attempt(plans.shift() as TrialPlan);
      });
      await Promise.all(lanes);
    } catch (error) {
      if (!this.isStopped) throw error;
    } finally {
      await this.pool.stop();
    }
  }

  /** Abandons the running trials; `run` then resolves. */
  stop(): Promise<void> {
    this.isStopped = true;
    return this.pool.stop();
  }

  /** No plans if the operator fails without any fault. */
  private async learn(): Promise<TrialPlan[]> {
    const { scenario, kinds, seed, replay, onNote } = this.options;
    const to = replay?.to ?? scenario.steps.length - 1;
    const attemptCalm = (number: number) => this.attempt({ name: `calm ${number}`, from: 0, to, chances: [] });
    const numbers = Array.from({ length: calmRunCount }, (_, index) => index + 1);
    const outcomes: TrialOutcome[] = [];
    const failed = () => outcomes.find(({ observed }) => observed.length <= to);
    while (numbers.length > 0 && !failed())
      outcomes.push(...(await Promise.all(numbers.splice(0, this.pool.jobs).map(attemptCalm))));
    this.calmHeadlines = this.report.findings.map(({ headline }) => headline);
    if (failed()) {
      if (this.calmHeadlines.length > 0) return [];
      const { headline, detail } = failed()?.findings.at(-1) ?? {};
      throw new ExploreError(
        storyText(
          `a calm run has failed, but not each time: ${headline}`,
          failed()?.lines ?? [],
          detail,
          'An operator that is only slow needs a longer --requeue-wait or --timeout.',
        ),
      );
    }
    const calm = outcomes[0]?.observed ?? [];
    this.snapshots.push(...calm.map(({ snapshot }) => snapshot));
    this.expectations = expectationsOf(outcomes.map(({ observed }) => observed));
    const writeCount = calm.flatMap(({ writes }) => writes).length;
    if (writeCount === 0 && replay === undefined) {
      if (this.calmHeadlines.length > 0) return [];
      throw new ExploreError(
        'the operator has changed nothing in any step: does it watch the kind and the namespace of these objects?',
      );
    }
    const { plans, prunedCount } = replay
      ? { plans: [replay], prunedCount: 0 }
      : planTrials(scenario, calm, kinds, seed);
    this.report.planned += plans.length;
    this.report.pruned = prunedCount;
    const watched = [...new Set(calm.flatMap((step) => step.watched))].sort().join(', ') || 'nothing';
    onNote(`The operator makes ${writeCount} writes in ${calm.length} steps, and watches ${watched}.`);
    return plans;
  }

  private async attempt(plan: TrialPlan): Promise<TrialOutcome> {
    this.options.onTrial(plan.name);
    const begunAt = this.clock.monotonic();
    const outcome = await this.runTrial(plan);
    const seconds = (this.clock.monotonic() - begunAt) / 1000;
    for (const { fault } of outcome.struck) this.report.faults[fault] = (this.report.faults[fault] ?? 0) + 1;
    const findings = outcome.findings.filter(({ headline }) => !this.calmHeadlines.includes(headline));
    const confirmed: boolean[] = [];
    for (const finding of findings)
      confirmed.push(
        await this.confirmations.take(finding.headline, () => this.isConfirmed({ plan, outcome, finding })),
      );
    const withoutFinding = outcome.isVoid && this.expectations ? 'skipped' : 'passed';
    const status = findings.length === 0 ? withoutFinding : confirmed.includes(true) ? 'failed' : 'unconfirmed';
    this.report.trials.push({ name: plan.name, seconds, status, headlines: findings.map(({ headline }) => headline) });
    return outcome;
  }

  private async isConfirmed(failure: Failure): Promise<boolean> {
    const { files, onFinding, onTrial } = this.options;
    const { headline } = failure.finding;
    if (this.report.findings.some((known) => known.headline === headline)) return true;
    onTrial(`confirming that ${headline}`);
    const shortest = await confirm(
      failure,
      (plan, options) => this.runTrial(plan, options),
      files.recordingOf(headline),
    );
    if (shortest === undefined) {
      files.discard(headline);
      return false;
    }
    const saved = files.save(shortest);
    this.report.findings.push(saved);
    onFinding(saved);
    return true;
  }

  private runTrial(plan: TrialPlan, { waitFactor = 1, recording }: RunOptions = {}): Promise<TrialOutcome> {
    const { scenario, seed } = this.options;
    const timing = { ...scenario.timing, requeueWait: scenario.timing.requeueWait * waitFactor };
    return this.pool.run({
      scenario: { ...scenario, timing, installation: [] },
      plan,
      snapshot: this.snapshots[plan.from] as Uint8Array,
      expectations: this.expectations,
      // Other uids, addresses and generated names each time, so that calm runs show what depends on them.
      seed: seed + this.runCount++,
      recording,
    });
  }
}
