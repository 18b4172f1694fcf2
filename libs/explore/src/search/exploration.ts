import { type Milliseconds, SystemClock, SystemTimers } from '@orrery/runtime';
import { Findings, type FindingsOptions } from '../findings/findings.ts';
import { type GeneratedUpdate, stepsWith, type TrialPlan } from '../plans/trial-plan.ts';
import { type ExploreReport, reportOf } from '../report/report.ts';
import { ExploreError, type Scenario } from '../scenario/scenario.ts';
import { allowsParallelTrials } from '../scenario/webhooks.ts';
import { baselineRunCount, Course, type CourseRunner, type Run } from './course.ts';
import { type BaselineOptions, describeBaseline } from './describe-baseline.ts';
import { Planner, type PlannerOptions } from './planner.ts';
import type { Shard } from './shard.ts';
import { Tally } from './tally.ts';
import { type QueuedTrial, TrialQueue } from './trial-queue.ts';
import { WorkerPool } from './worker-pool.ts';

export interface ExploreOptions extends BaselineOptions, PlannerOptions, FindingsOptions {
  readonly scenario: Scenario;
  readonly jobs: number;
  /** How many more trials may begin while others only wait for a timer. */
  readonly spareJobs: number;
  /** From the call of `run`. Whatever runs then is abandoned. */
  readonly budget: Milliseconds;
  readonly failFast: boolean;
  readonly requiresCore: boolean;
  readonly shard: Shard;
  /** The arguments with which Node calls `serveTrials`. */
  readonly workerProgram: readonly string[];
}

type Ending = 'completion' | 'budget' | 'stop';

/** Unconfirmed findings get their turn also where the budget ends long before the plans do. */
const trialsPerRetry = 4;
/** A confirmation usually takes less. */
const lateDuration: Milliseconds = 30_000;

/** Learns the baseline, and runs its trials within the budget. */
export class Exploration {
  private readonly clock = new SystemClock();
  private readonly pool: WorkerPool;
  private readonly findings: Findings;
  private readonly queue: TrialQueue;
  private readonly planner: Planner;
  private readonly tally: Tally;
  private readonly courses = new Map<GeneratedUpdate | undefined, Course>();
  /** Of the user's steps or the replayed plan, once its trials are planned. */
  private main: Course | undefined;
  private snapshot: Uint8Array = new Uint8Array();
  private runCount = 0;
  private isOverBudget = false;
  private endedBy: Ending | undefined;

  constructor(private readonly options: ExploreOptions) {
    const [jobs, spare] = allowsParallelTrials(options.scenario) ? [options.jobs, options.spareJobs] : [1, 0];
    this.pool = new WorkerPool(options.workerProgram, jobs, spare, options.onNote);
    this.findings = new Findings(options, (plan, waitFactor) => this.courseOf(plan).run(plan, waitFactor));
    this.queue = new TrialQueue(options.shard);
    this.planner = new Planner(options, this.queue, (update) => this.beginUpdate(update));
    this.tally = new Tally(this.queue, this.clock);
  }

  /** So far. */
  get report(): ExploreReport {
    const { findings, tally, main, planner, shortfall, options } = this;
    const { trials, faults, notTried } = tally;
    const core = options.replay
      ? undefined
      : tally.core(main ? planner.gaps : ['there is no baseline'], planner.updates);
    const gaps = options.requiresCore ? (core?.gaps ?? []).map((gap) => `the core plan was not completed: ${gap}`) : [];
    return reportOf({
      core,
      inconclusive: [
        ...(main?.diagnosis.warnings ?? []),
        ...(main?.pending ?? []),
        ...(shortfall ? [shortfall] : []),
        ...gaps,
      ],
      findings: findings.with('confirmed'),
      unconfirmed: findings.with('unconfirmed'),
      accepted: findings.with('accepted'),
      acceptedNotSeen: options.accepted.unseen,
      trials,
      faults,
      notTried,
      planned: Math.max(baselineRunCount, trials.length + tally.untried.length),
      inOtherShards: this.queue.inOtherShards,
      pruned: planner.prunedCount,
    });
  }

  /** Throws `ExploreError`. No process is left in any case. */
  async run(): Promise<void> {
    const { scenario, budget, files } = this.options;
    const lateAt =
      this.clock.monotonic() + (this.options.failFast ? 0 : Math.max((budget * 2) / 3, budget - lateDuration));
    const timer = new SystemTimers().after(budget, () => {
      this.isOverBudget = true;
      void this.end('budget');
    });
    try {
      files.prepare();
      this.snapshot = await this.pool.install(scenario);
      await this.learn();
      const lanes = Array.from({ length: this.pool.capacity }, (_, lane) => this.work(lane, lateAt));
      await Promise.all([...lanes, this.pool.jobs > 1 && this.main?.complete()]);
      await this.main?.complete();
      this.endedBy ??= this.queue.open.size > 0 && this.isOverBudget ? 'budget' : 'completion';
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
    const { endedBy, main: baseline, tally, options } = this;
    if (endedBy === undefined || endedBy === 'stop') return 'the run did not finish';
    if (tally.hasTested) return undefined;
    if (tally.trials.some(({ status }) => status === 'unjudged')) return 'no trial of a fault or field could be judged';
    if (endedBy === 'budget')
      return `the budget ended ${baseline ? 'before any fault or field was tried' : 'during the baseline'}: raise --budget`;
    if (baseline === undefined) return 'no fault or field was tried, because the operator fails without any';
    if (options.replay) return 'the faults of the replayed plan never struck';
    return this.queue.inOtherShards > 0 ? undefined : 'no fault struck, and no field was changed';
  }

  /** From `lateAt`, new trials leave the CPUs to confirmations, so that these end within the budget. */
  private async work(lane: number, lateAt: Milliseconds): Promise<void> {
    for (let turn = 1; lane < this.pool.capacity; turn++) {
      if (this.clock.monotonic() >= lateAt) await this.findings.untilAttempted();
      const trial = this.isOverBudget ? undefined : this.queue.take();
      if (trial) await this.attempt(trial);
      const hasRetried = (!trial || turn % trialsPerRetry === 0) && (await this.findings.retry());
      await this.failFast();
      if (!trial && !hasRetried && (this.isOverBudget || !(await this.queue.hasMore()))) return;
    }
  }

  private async failFast(): Promise<void> {
    if (this.options.failFast && this.findings.with('confirmed').length > 0) await this.end('completion');
  }

  /** Plans nothing if the operator fails without any fault. */
  private async learn(): Promise<void> {
    const { replay } = this.options;
    const course = this.addCourse(replay?.update, replay?.to);
    if (!(await course.begin()) || (replay && !(await course.complete()))) return;
    await describeBaseline(course, this.options);
    this.main = course;
    if (replay) this.queue.add('suspect', [replay]);
    else this.planner.plan(course);
  }

  /** Or why it has no baseline. That does not end the run, because the user has not written these steps. */
  private async beginUpdate(update: GeneratedUpdate): Promise<Course | string> {
    const course = this.addCourse(update);
    try {
      return (await course.complete()) ? course : 'see its finding';
    } catch (error) {
      if (!(error instanceof ExploreError) || this.endedBy) throw error;
      return error.message.split('\n', 1).join();
    }
  }

  private addCourse(update: GeneratedUpdate | undefined, lastStep = Infinity): Course {
    const { scenario, seed, onNote, onTrial } = this.options;
    const runner: CourseRunner = {
      snapshot: this.snapshot,
      isParallel: () => this.pool.jobs > 1,
      // Other uids, addresses and generated names each time, so that calm runs show what depends on them.
      run: (order) => this.pool.run({ ...order, seed: seed + this.runCount++ }, () => onTrial(order.plan.name)),
      enter: (...runs) => this.enter(runs),
      knownHeadlines: () => this.findings.knownHeadlines,
      note: onNote,
    };
    const steps = stepsWith(scenario.steps, update).slice(0, lastStep + 1);
    const course = new Course({ ...scenario, steps }, update, runner, this.main?.known);
    this.courses.set(update, course);
    return course;
  }

  private courseOf({ update }: TrialPlan): Course {
    return this.courses.get(update) as Course;
  }

  private async attempt(trial: QueuedTrial): Promise<void> {
    const { plan, tier } = trial;
    const course = this.courseOf(plan);
    // A suspect will probably fail, and would then need a fresh cluster anyway.
    const outcome = await course.run(plan, 1, !tier.endsWith('suspect'));
    const findings = outcome.findings.filter(({ headline }) => !course.known.includes(headline));
    const close = async () => {
      await trial.onOutcome?.(outcome);
      this.tally.close(trial, outcome);
    };
    await Promise.all([this.enter([{ plan, outcome: { ...outcome, findings } }]), close()]);
  }

  private async enter(runs: readonly Run[]): Promise<void> {
    for (const run of runs) this.tally.add(run);
    await this.findings.add(...runs);
    await this.failFast();
  }
}
