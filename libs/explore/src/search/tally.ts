import type { Clock, Milliseconds } from '@orrery/runtime';
import type { TrialPlan } from '../plans/trial-plan.ts';
import type { CorePlan, ExploreReport, TrialResult } from '../report/report.ts';
import type { TrialOutcome } from '../trial/trial-order.ts';
import type { Run } from './course.ts';
import { kindOfPlan } from './shard.ts';
import { isCore, type QueuedTrial, type TrialQueue } from './trial-queue.ts';

/** Counts what has run, and what that leaves of the core plan. */
export class Tally {
  readonly faults: ExploreReport['faults'] = {};
  /** A planned trial has had its fault or its change, and was judged. */
  hasTested = false;
  private readonly results = new Map<TrialPlan, TrialResult>();
  private readonly ofCore: TrialResult['status'][] = [];
  private readonly begunAt: Milliseconds;
  private coreDuration: Milliseconds = 0;

  constructor(
    private readonly queue: TrialQueue,
    private readonly clock: Clock,
  ) {
    this.begunAt = clock.monotonic();
  }

  /** The baseline first. */
  get trials(): TrialResult[] {
    const rank = ({ isCalm }: TrialPlan) => Number(!isCalm);
    return [...this.results].sort(([a], [b]) => rank(a) - rank(b)).map(([, result]) => result);
  }

  get untried(): TrialPlan[] {
    return [...this.queue.open].map(({ plan }) => plan).filter((plan) => !this.results.has(plan));
  }

  get notTried(): ExploreReport['notTried'] {
    return Object.fromEntries([...Map.groupBy(this.untried, kindOfPlan)].map(([kind, { length }]) => [kind, length]));
  }

  core(unplanned: readonly string[], updates: CorePlan['updates']): CorePlan {
    const planned = this.queue.coreCount;
    const count = (status: TrialResult['status']) => this.ofCore.filter((one) => one === status).length;
    const [left, unjudged] = [planned - this.ofCore.length, count('unjudged')];
    const gaps = [
      ...unplanned,
      ...(left > 0 ? [`${left} of its ${planned} trials so far did not run`] : []),
      ...(unjudged > 0 ? [`${unjudged} of its ${planned} trials could not be judged`] : []),
    ];
    return {
      planned,
      skipped: count('skipped'),
      gaps,
      updates,
      seconds: left > 0 ? undefined : this.coreDuration / 1000,
    };
  }

  add({ plan, outcome }: Run): void {
    const { struck, findings, seconds, isReused } = outcome;
    const status = statusOf(plan, outcome);
    for (const { fault } of struck) this.faults[fault] = (this.faults[fault] ?? 0) + 1;
    this.hasTested ||= !plan.isCalm && status === 'passed';
    this.results.set(plan, {
      name: plan.name,
      seconds,
      status,
      headlines: findings.map(({ headline }) => headline),
      isReused,
    });
  }

  /** The trials that follow from it are planned. */
  close(trial: QueuedTrial, outcome: TrialOutcome): void {
    this.queue.done(trial);
    if (!isCore(trial)) return;
    this.ofCore.push(statusOf(trial.plan, outcome));
    this.coreDuration = this.clock.monotonic() - this.begunAt;
  }
}

function statusOf({ chances, field, screening, situation }: TrialPlan, { isVoid, isUnjudged }: TrialOutcome) {
  if (isUnjudged) return 'unjudged';
  return isVoid && (chances.length > 0 || field || screening || situation) ? 'skipped' : 'passed';
}
