import { keepsEarlier, type Milliseconds, SystemClock, SystemTimers } from '@orrery/runtime';
import { Noise } from '../baseline/noise.ts';
import { Findings, type FindingsOptions } from '../findings/findings.ts';
import { failsRun } from '../findings/saved-finding.ts';
import type { Expectation } from '../plans/calm-runs.ts';
import type { TrialPlan } from '../plans/trial-plan.ts';
import { type ExploreReport, reportOf, type TrialResult } from '../report/report.ts';
import { allowsParallelTrials } from '../scenario/webhooks.ts';
import type { TrialOutcome } from '../trial/trial-order.ts';
import { type Baseline, type BaselineOptions, baselineRunCount, learnBaseline } from './learn-baseline.ts';
import { isInShard, kindOfPlan, type Shard } from './shard.ts';
import { WorkerPool } from './worker-pool.ts';

export interface ExploreOptions extends BaselineOptions, FindingsOptions {
  readonly jobs: number;
  /** From the call of `run`. Whatever runs then is abandoned. */
  readonly budget: Milliseconds;
  readonly failFast: boolean;
  readonly isStrict: boolean;
  readonly shard: Shard;
  /** The arguments with which Node calls `serveTrials`. */
  readonly workerProgram: readonly string[];
}

type Ending = 'completion' | 'budget' | 'stop';

/** Unconfirmed findings get their turn also where the budget ends long before the plans do. */
const trialsPerRetry = 4;

/** Learns the baseline, and runs its trials within the budget. */
export class Exploration {
  private readonly clock = new SystemClock();
  private readonly pool: WorkerPool;
  private readonly findings: Findings;
  private readonly trials: TrialResult[] = [];
  private readonly faults: ExploreReport['faults'] = {};
  private baseline: Baseline | undefined;
  /** Of this shard. */
  private plans: readonly TrialPlan[] = [];
  private readonly untried = new Set<TrialPlan>();
  /** A planned trial has had its fault or its change, and was judged. */
  private hasTested = false;
  /** Of the cluster before each step, and after the last. */
  private readonly snapshots: Uint8Array[] = [];
  private expectations: Expectation[] | undefined;
  /** Every later trial would have these too. */
  private calmHeadlines: readonly string[] = [];
  private readonly noise = new Noise((text) => this.options.onNote(text));
  private runCount = 0;
  private isOverBudget = false;
  private endedBy: Ending | undefined;

  constructor(private readonly options: ExploreOptions) {
    const jobs = allowsParallelTrials(options.scenario) ? options.jobs : 1;
    this.pool = new WorkerPool(options.workerProgram, jobs, options.onNote);
    this.findings = new Findings(options, (plan, waitFactor) => this.runTrial(plan, waitFactor));
  }

  /** So far. */
  get report(): ExploreReport {
    const { findings, trials, faults, baseline, untried, shortfall } = this;
    const byKind = [...Map.groupBy(untried, kindOfPlan)].map(([kind, plans]) => [kind, plans.length]);
    return reportOf({
      inconclusive: [...(baseline?.warnings ?? []), ...(shortfall ? [shortfall] : [])],
      findings: findings.with('confirmed'),
      unconfirmed: findings.with('unconfirmed'),
      accepted: findings.with('accepted'),
      acceptedNotSeen: this.options.accepted.unseen,
      trials,
      faults,
      notTried: Object.fromEntries(byKind),
      planned: Math.max(baselineRunCount, trials.length + untried.size),
      inOtherShards: (baseline?.plans.length ?? 0) - this.plans.length,
      pruned: baseline?.prunedCount ?? 0,
    });
  }

  /** Throws `ExploreError`. No process is left in any case. */
  async run(): Promise<void> {
    const { scenario, budget, files } = this.options;
    const lateAt = this.clock.monotonic() + (this.options.failFast ? 0 : (budget * 2) / 3);
    const timer = new SystemTimers().after(budget, () => {
      this.isOverBudget = true;
      if (!keepsEarlier('budgetEndsNoTrial')) void this.end('budget');
    });
    try {
      files.prepare();
      this.snapshots.push(await this.pool.install(scenario));
      await this.learn();
      const queue = [...this.plans];
      await Promise.all(Array.from({ length: this.pool.jobs }, (_, lane) => this.work(lane, queue, lateAt)));
      this.endedBy ??= queue.length > 0 && this.isOverBudget ? 'budget' : 'completion';
    } catch (error) {
      if (this.endedBy === undefined) throw error;
    } finally {
      timer.cancel();
      await this.pool.stop();
    }
  }

  /** Abandons the running trials; `run` then resolves. */
  stop(): Promise<void> {
    return this.end('stop');
  }

  private end(reason: Ending): Promise<void> {
    this.endedBy ??= reason;
    return this.pool.stop();
  }

  /** Why the trials that have run say nothing about the operator. */
  private get shortfall(): string | undefined {
    const { endedBy, baseline, options } = this;
    if (endedBy === undefined || endedBy === 'stop') return 'the run did not finish';
    if (this.hasTested) return undefined;
    if (this.trials.some(({ status }) => status === 'unjudged')) return 'no trial of a fault or field could be judged';
    if (endedBy === 'budget')
      return `the budget ended ${baseline ? 'before any fault or field was tried' : 'during the baseline'}: raise --budget`;
    if (baseline === undefined) return 'no fault or field was tried, because the operator fails without any';
    if (options.replay) return 'the faults of the replayed plan never struck';
    return baseline.plans.length > this.plans.length ? undefined : 'no fault struck, and no field was changed';
  }

  /** From `lateAt`, new trials leave the CPUs to confirmations, so that these end within the budget. */
  private async work(lane: number, queue: TrialPlan[], lateAt: Milliseconds): Promise<void> {
    for (let turn = 1; lane < this.pool.jobs; turn++) {
      if (this.clock.monotonic() >= lateAt) await this.findings.untilAttempted();
      const plan = this.isOverBudget ? undefined : queue.shift();
      if (plan) await this.attempt(plan);
      const hasRetried = (!plan || turn % trialsPerRetry === 0) && (await this.findings.retry());
      await this.failFast();
      if (!plan && !hasRetried) return;
    }
  }

  private async failFast(): Promise<void> {
    const { failFast, isStrict } = this.options;
    if (failFast && this.findings.with('confirmed').some((finding) => failsRun(finding, isStrict)))
      await this.end('completion');
  }

  /** Leaves no plans if the operator fails without any fault. */
  private async learn(): Promise<void> {
    const baseline = await learnBaseline(this.options, {
      jobs: () => this.pool.jobs,
      attempt: (plan) => this.attempt(plan),
      hasFindings: () => this.findings.knownHeadlines.length > 0,
    });
    if (baseline === undefined) return;
    this.calmHeadlines = this.findings.knownHeadlines;
    this.snapshots.push(...baseline.snapshots);
    this.expectations = baseline.expectations;
    this.baseline = baseline;
    this.plans = baseline.plans.filter((plan) => isInShard(plan, this.options.shard));
    for (const plan of this.plans) this.untried.add(plan);
  }

  private async attempt(plan: TrialPlan): Promise<TrialOutcome> {
    this.options.onTrial(plan.name);
    const begunAt = this.clock.monotonic();
    const outcome = await this.runTrial(plan);
    const seconds = (this.clock.monotonic() - begunAt) / 1000;
    for (const { fault } of outcome.struck) this.faults[fault] = (this.faults[fault] ?? 0) + 1;
    const findings = outcome.findings.filter(({ headline }) => !this.calmHeadlines.includes(headline));
    const isSkipped = outcome.isVoid && (plan.chances.length > 0 || plan.field !== undefined);
    const status = outcome.isUnjudged ? 'unjudged' : isSkipped ? 'skipped' : 'passed';
    if (this.untried.delete(plan) && status === 'passed') this.hasTested = true;
    const headlines = findings.map(({ headline }) => headline);
    this.trials.push({ name: plan.name, seconds, status, headlines });
    await this.findings.add(plan, { ...outcome, findings });
    await this.failFast();
    return outcome;
  }

  private runTrial(plan: TrialPlan, waitFactor = 1): Promise<TrialOutcome> {
    return this.noise.run(plan, (one, masked) => this.runMasked(one, masked, one === plan ? waitFactor : 1));
  }

  private runMasked(plan: TrialPlan, masked: readonly string[], waitFactor: number): Promise<TrialOutcome> {
    const { scenario, seed } = this.options;
    const timing = { ...scenario.timing, requeueWait: scenario.timing.requeueWait * waitFactor };
    const from = scenario.operands.length > 0 ? 0 : plan.from;
    return this.pool.run({
      scenario: { ...scenario, timing, ignore: [...scenario.ignore, ...masked], installation: [] },
      plan: { ...plan, from },
      snapshot: this.snapshots[from] as Uint8Array,
      expectations: this.expectations,
      // Other uids, addresses and generated names each time, so that calm runs show what depends on them.
      seed: seed + this.runCount++,
    });
  }
}
