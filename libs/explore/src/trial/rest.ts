import { formatDuration, inMilliseconds, type Milliseconds } from '@orrery/runtime';
import { isIgnored } from '../state/comparison.ts';
import type { Change } from '../state/live-objects.ts';
import type { StepTiming } from '../state/step-ending.ts';
import { BlockedWork } from '../time/blocked-work.driver.ts';
import { RecurringChanges } from '../time/recurring-changes.ts';
import { Silence } from '../time/silence.ts';
import type { TrialContext } from './trial-order.ts';
import { TrialOver } from './trial-over.ts';
import { TrialTime } from './trial-time.ts';

const pollInterval: Milliseconds = 20;
/** Between looks at the operator's sockets and metrics, which cost more than a poll. */
const recheckInterval: Milliseconds = 200;
/** The operator has seen the last change, so the cluster may go on. */
const briefQuiet: Milliseconds = 40;
/** Such a silence will probably last, so another trial may have the CPU. */
const waitingAfter: Milliseconds = 500;
const [skipMin, skipMax]: [Milliseconds, Milliseconds] = [2000, 10_000];
/** A pod that has not started by then probably lacks something. */
const pendingSkipMax: Milliseconds = 12_000;
/** What still changes after so many horizons of one wait may never stop. */
const horizonsUntilRecurring = 4;
/** In timeouts: how much of one wait may be the cluster's, and so not count against the operator. */
const excusedMax = 5;
/** An operand is often ready before it accepts the operator's next request. */
const operandWaitFactor = 3;

/** Waits until operator and cluster are idle, and skips what it can of that. Throws `TrialOver`. */
export class Rest {
  /** What the operator was still doing when the last `until` gave up, such as `is in a reconcile`. */
  private blocked: string | undefined;
  private readonly time: TrialTime;
  private readonly changes: RecurringChanges;
  private readonly silence = new Silence();
  private readonly blockedWork = new BlockedWork();
  private current = { begunAt: 0, skippedBefore: 0, limit: 0, excused: 0 };
  private lastChange = { at: 0, skippedBefore: 0 };
  private objectsVersion: number;
  /** In the whole trial, since an operator that is stuck blocks again in each step. */
  private blockedFor: Milliseconds = 0;

  constructor(private readonly context: TrialContext) {
    this.time = new TrialTime(context);
    this.changes = new RecurringChanges([...(context.expectations?.at(-1)?.recurring ?? [])]);
    this.objectsVersion = context.objects.version;
  }

  /** For the step that has just ended. */
  get timing(): StepTiming {
    return { recurring: [...this.changes.patterns], blocked: this.blocked, followsClock: this.time.skipsOperator };
  }

  /** Grows with each change that leads somewhere. */
  get progress(): number {
    return this.changes.version;
  }

  changed(change: Change): void {
    const { version } = this.changes;
    this.changes.changed(change, this.context.objects.version !== this.objectsVersion);
    this.objectsVersion = this.context.objects.version;
    if (this.changes.version !== version) this.noteChange();
  }

  /** Until the operator is quiet, or `limit` has passed. Nothing is skipped. */
  async untilQuiet(limit: Milliseconds = Infinity): Promise<void> {
    this.begin();
    await this.quiet(this.context.scenario.timing.quietPeriod, this.context.clock.monotonic() + limit);
  }

  /** Until the operator is quiet and `condition` holds for the objects, or nothing has changed for `wait` and nothing is under way. */
  async until(condition: () => boolean, wait = this.context.scenario.timing.requeueWait): Promise<void> {
    const { objects, clock, scenario, operator } = this.context;
    this.begin(wait);
    let judged = { revision: -1, isDone: false };
    const isDone = (): boolean => {
      if (judged.revision !== objects.revision) judged = { revision: objects.revision, isDone: condition() };
      return judged.isDone;
    };
    for (;;) {
      await this.quiet(briefQuiet);
      this.learnRecurring();
      if (!isDone() && (await this.skipToChange())) continue;
      const { version } = this.changes;
      await this.quiet(scenario.timing.quietPeriod);
      operator.rested();
      if (!isDone() && this.changes.version === version && (await this.skipRetryDelays())) continue;
      const unchangedFor = clock.monotonic() - this.lastChange.at;
      if (isDone()) {
        // The rest of a reconcile may yet do harm.
        if ((unchangedFor >= wait || !(await this.workUnderWay())) && isDone()) return;
        await this.quiet(Infinity, clock.monotonic() + recheckInterval);
      } else if ((await this.hasWaited(wait)) && this.changes.version === version) return;
    }
  }

  /** As `until`, but without waiting in real time for any timer, and for a limited time. `isOver` ends it at once. */
  async briefly(condition: () => boolean, isOver = () => false): Promise<void> {
    const { clock, scenario, operator } = this.context;
    if (this.time.hasOperands) return this.until(() => condition() || isOver());
    const end = clock.monotonic() + scenario.timing.timeout / 3;
    const isEnded = () => isOver() || clock.monotonic() >= end;
    this.begin();
    while (!isEnded()) {
      await this.quiet(briefQuiet, end, isOver);
      if (!condition() && !isEnded() && (await this.skipToChange(this.hasPendingPod ? pendingSkipMax : Infinity)))
        continue;
      const { version } = this.changes;
      await this.quiet(scenario.timing.quietPeriod, end, isOver);
      operator.rested();
      if (condition() || (this.changes.version === version && !(await this.skipRetryDelays()))) return;
    }
  }

  /** In real time, whatever the operator does. */
  async pollWhile(condition: () => boolean): Promise<void> {
    while (condition()) {
      await this.untilQuiet(0);
      this.context.operator.rested();
    }
  }

  /** Skips time until an object changes; false if none does. */
  async skipToChange(limit: Milliseconds = Infinity): Promise<boolean> {
    const { time, changes } = this;
    const { version } = changes;
    await time.refresh();
    while (changes.version === version && this.hasMoreToSkip && time.canSkip) {
      const skipped = time.skipped - this.lastChange.skippedBefore;
      if (skipped >= limit || !(await this.skip(Math.min(skipped + skipMin, skipMax)))) break;
    }
    return changes.version !== version;
  }

  /** Skips all of a duration such as `5m`, whatever changes. */
  async skipAll(duration: string): Promise<void> {
    const end = this.time.skipped + inMilliseconds(duration);
    while (this.time.skipped < end) {
      if (!(await this.skip(Math.min(end - this.time.skipped, skipMax)))) await this.untilQuiet();
    }
    await this.untilQuiet();
  }

  private async skipRetryDelays(): Promise<boolean> {
    const isSkipped = this.time.canSkip && (await this.time.skipRetryDelays());
    if (isSkipped) this.noteChange();
    return isSkipped;
  }

  private get hasPendingPod(): boolean {
    return this.context.objects.all.some(
      ({ object, fields }) =>
        object.kind === 'Pod' && fields.get('status.phase') === 'Pending' && !object.metadata.deletionTimestamp,
    );
  }

  /** A trial leaves each step early, so a timer from an earlier one fires later than it did in the baseline. */
  private get hasMoreToSkip(): boolean {
    const { record, plan } = this.context;
    const { skipped, horizon, skipsOperator } = this.time;
    const isBehindBaseline = skipsOperator && skipped < horizon * (record.step - plan.from + 1);
    return isBehindBaseline || skipped - this.lastChange.skippedBefore < horizon;
  }

  /** False if the operator needs attention first. */
  private async skip(by: Milliseconds): Promise<boolean> {
    const { operator, record } = this.context;
    const { activity } = operator;
    const { isLinked } = this.time;
    const isComplete = await this.excusing(this.time.skip(by));
    if (operator.activity !== activity) this.silence.reset();
    if (!this.time.isFollowed) return true;
    // Requests that are far apart on its clock are no hot loop.
    if (isComplete) operator.rested();
    await this.time.refresh();
    return isComplete && this.time.isLinked === isLinked && !record.finding;
  }

  /** Whether no further change is to be expected. */
  private async hasWaited(wait: Milliseconds): Promise<boolean> {
    const { time, context } = this;
    const { clock, scenario, record, timers } = context;
    const { timeout } = scenario.timing;
    const from = clock.monotonic();
    if (this.silence.duration >= waitingAfter) context.onWait(true);
    const work = await this.workUnderWay();
    const isBlocked = work !== undefined && this.blockedFor < timeout / 2;
    if (isBlocked || time.isClusterWaiting) {
      if (!time.hasOperands) context.onWait(true);
      await this.excusing(timers.sleep(recheckInterval));
      if (isBlocked) this.blockedFor += clock.monotonic() - from;
      this.lastChange.at = clock.monotonic();
      return false;
    }
    if (time.canSkip && this.hasMoreToSkip) return false;
    const realWait = time.hasOperands ? operandWaitFactor * wait : time.skipsOperator && !work ? 0 : wait;
    this.current.limit = Math.max(this.current.limit, timeout + realWait);
    if (clock.monotonic() - this.lastChange.at < realWait) {
      await this.quiet(Infinity, from + recheckInterval);
      return false;
    }
    this.blocked = work;
    if (work) record.note('test', `waits no longer for the operator, which ${work}`);
    return true;
  }

  private async workUnderWay(): Promise<string | undefined> {
    await this.time.refresh();
    return this.time.isFollowed ? this.time.busy : this.blockedWork.of(this.context.operator.pids);
  }

  /** Endless changes outside a status are a finding, unless they are the baseline's and far apart. */
  private learnRecurring(): void {
    const { time, changes, current } = this;
    const { expectations, scenario, record } = this.context;
    changes.beginRound();
    const isLong = time.skipsOperator
      ? time.skipped - current.skippedBefore > horizonsUntilRecurring * time.horizon
      : this.elapsed > scenario.timing.timeout / 2;
    changes.learn((pattern) => isIgnored(scenario.ignore, pattern));
    if (isLong) record.noise.push(...changes.learn((_, isStatus) => isStatus || (time.skipsOperator && !expectations)));
  }

  private begin(wait: Milliseconds = 0): void {
    const { clock, scenario } = this.context;
    // The timeout of a start comes first, and says more.
    const limit = scenario.timing.timeout + wait + 1000;
    this.current = { begunAt: clock.monotonic(), skippedBefore: this.time.skipped, limit, excused: 0 };
    this.blocked = undefined;
    this.changes.beginWait();
    this.noteChange();
  }

  private noteChange(): void {
    this.context.onWait(false);
    this.lastChange = { at: this.context.clock.monotonic(), skippedBefore: this.time.skipped };
    this.silence.reset();
  }

  /** The real time of this wait that counts against the operator. */
  private get elapsed(): Milliseconds {
    const { clock, scenario } = this.context;
    const { begunAt, excused } = this.current;
    return clock.monotonic() - begunAt - Math.min(excused, excusedMax * scenario.timing.timeout);
  }

  private async excusing<T>(work: Promise<T>): Promise<T> {
    const from = this.context.clock.monotonic();
    const result = await work;
    this.current.excused += this.context.clock.monotonic() - from;
    return result;
  }

  private async quiet(period: Milliseconds, end: Milliseconds = Infinity, isOver = () => false): Promise<void> {
    const { operator, record, clock, timers, scenario } = this.context;
    const counts = () => ({ activity: operator.activity, writeCount: this.changes.writeCount });
    for (;;) {
      const before = counts();
      await timers.sleep(pollInterval);
      await operator.supervise();
      const { lastRequest, isBusy } = operator;
      if (this.elapsed > this.current.limit) {
        const timeout = formatDuration(scenario.timing.timeout);
        record.find(
          'the operator never rests',
          `After ${timeout} it still changes objects or uses CPU. Its last request was "${lastRequest}".`,
        );
      }
      if (record.finding) throw new TrialOver();
      this.silence.add(before, { ...counts(), lastRequest, isBusy }, pollInterval);
      if ((this.silence.duration >= period && !isBusy) || clock.monotonic() >= end || isOver()) return;
    }
  }
}
