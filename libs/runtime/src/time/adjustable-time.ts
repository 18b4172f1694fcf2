import { AsyncResource } from 'node:async_hooks';
import { invariant } from '../invariant.ts';
import type { Clock, Milliseconds } from './clock.ts';
import { ClockFollowers, type ClockSetting } from './clock-followers.ts';
import { eventLoop } from './event-loop.ts';
import { type RoutineEntry, RoutineTimers } from './routine-timers.ts';
import { sleepUsing } from './sleep.ts';
import { SystemClock } from './system-clock.ts';
import { SystemTimers } from './system-timers.ts';
import { type HeapEntry, TimerHeap } from './timer-heap.ts';
import type { Routine, Timer, Timers } from './timers.ts';

/** Where the clock stops: at once when it is paused, and at the end of an advance that began paused. */
interface Stop {
  readonly monotonic: Milliseconds;
  readonly now: Milliseconds;
}

/**
 * Real time that can be paused and advanced. An advance skips only the gaps between timers: while work is held (`holdTime`), time passes at its real
 * speed, so a timeout still ends work that hangs. Where only routine timers are due for long, it skips those too.
 */
export class AdjustableTime implements Clock, Timers {
  readonly real = { clock: new SystemClock(), timers: new SystemTimers() };
  readonly followers: ClockFollowers = new ClockFollowers(
    () => this.setting(),
    () => this.monotonic(),
  );
  private readonly pending = new TimerHeap();
  private readonly routines = new RoutineTimers(() => this.monotonic());
  private readonly held = new Set<Promise<unknown>>();
  private pendingCount = 0;
  private order = 0;
  /** Added to the real monotonic and wall clocks. */
  private skipped: Milliseconds = 0;
  private wallOffset: Milliseconds = 0;
  private stop: Stop | undefined;
  /** The one real timer, for the earliest entry. */
  private alarm: { readonly at: Milliseconds; readonly timer: Timer } | undefined;
  private isAdvancing = false;
  /** An advance is going from timer to timer, so no alarm is needed until it has to wait for held work. */
  private isSkipping = false;
  private isMoved = false;
  /** Ends an advance's wait for held work. */
  private wake: (() => void) | undefined;

  /** Default: the real time. */
  constructor(start?: Milliseconds) {
    if (start !== undefined) this.setNow(start);
  }

  get isPaused(): boolean {
    return this.stop !== undefined;
  }

  /** Nobody has set, paused or advanced the wall clock. */
  get followsRealTime(): boolean {
    return !this.isMoved;
  }

  now(): Milliseconds {
    if (!this.isMoved) return this.real.clock.now();
    if (this.stop && this.monotonic() === this.stop.monotonic) return this.stop.now;
    return Math.floor(this.real.clock.now() + this.skipped + this.wallOffset);
  }

  monotonic(): Milliseconds {
    return Math.min(this.real.clock.monotonic() + this.skipped, this.stop?.monotonic ?? Number.POSITIVE_INFINITY);
  }

  after(delay: Milliseconds, callback: () => void, routine?: Routine): Timer {
    // Each callback gets an immediate in its creator's context, as with Node's timers: an uncaught error is attributed by that.
    const context = new AsyncResource('AdjustableTimer');
    let isOver = false;
    const finish = (): boolean => {
      if (isOver) return false;
      isOver = true;
      entry.fire = undefined;
      this.pendingCount -= 1;
      if (this.pendingCount === 0) this.disarm();
      return true;
    };
    const fire = (): void => void context.runInAsyncScope(() => eventLoop.setImmediate(() => finish() && callback()));
    const setAt = this.monotonic();
    const entry = { at: setAt + Math.max(0, delay), order: this.order++, fire, setAt, routine } as HeapEntry;
    if (routine) this.routines.pending.push(entry as RoutineEntry);
    else this.pending.push(entry);
    this.pendingCount += 1;
    if (entry.at < (this.alarm?.at ?? Number.POSITIVE_INFINITY)) this.arm();
    return {
      cancel: () => {
        if (finish() && routine) this.routines.noteChange();
      },
    };
  }

  soon(callback: () => void): void {
    eventLoop.setImmediate(callback);
  }

  every(interval: Milliseconds, callback: () => void, routine?: Routine): Timer {
    const fire = (): void => {
      timer = this.after(Math.max(1, interval), fire, routine);
      callback();
    };
    let timer = this.after(Math.max(1, interval), fire, routine);
    return { cancel: () => timer.cancel() };
  }

  sleep(delay: Milliseconds, signal?: AbortSignal, routine?: Routine): Promise<void> {
    return sleepUsing((ms, callback) => this.after(ms, callback, routine), delay, signal);
  }

  preventSkips(): Timer {
    return this.routines.preventSkips();
  }

  /** An advance skips no time until `work` has ended. */
  hold(work: Promise<unknown>): void {
    const release = (): void => {
      this.held.delete(ended);
      this.wake?.();
    };
    const ended = work.then(release, release);
    this.held.add(ended);
  }

  /** Timers that are due still fire, such as those without a delay. */
  pause(): void {
    this.leaveRealTime();
    this.stop ??= { monotonic: this.monotonic(), now: this.now() };
    this.followers.clockChanged();
  }

  resume(): void {
    this.runUntil(undefined);
  }

  /** Sets the wall clock, also back. No timer is affected. */
  setNow(now: Milliseconds): void {
    this.isMoved = true;
    this.wallOffset = now - this.real.clock.now() - this.skipped;
    this.stop &&= { ...this.stop, now };
    this.followers.clockChanged();
  }

  /** Sets the wall clock to the real time, and ends a pause. No timer is affected. */
  followRealTime(): void {
    this.resume();
    this.isMoved = false;
    this.followers.clockChanged();
  }

  /** Lets `by` pass, with timers firing in order. A paused clock is paused again exactly that much later. `signal` ends it early. One at a time. */
  advance(by: Milliseconds, signal?: AbortSignal, onStep?: () => void): Promise<void> {
    if (by > 0) this.leaveRealTime();
    return this.runTimers(by, signal, onStep);
  }

  /** As `advance`, but a wall clock that follows the real time stays on it. */
  async runTimers(by: Milliseconds, signal?: AbortSignal, onStep?: () => void): Promise<void> {
    invariant(!this.isAdvancing, 'the clock is advancing already');
    const { isPaused } = this;
    const end = { monotonic: this.monotonic() + by, now: this.now() + by };
    this.runUntil(end);
    this.followers.expireReports();
    this.routines.noteChange();
    this.isAdvancing = true;
    const wake = () => this.wake?.();
    signal?.addEventListener('abort', wake);
    try {
      let isAtEnd = false;
      while (await this.isQuiet(signal)) {
        if (this.skipRoutines(end.monotonic)) continue;
        const next = Math.min(this.nextTimerAt, this.followers.nextTimerAt);
        this.skipTo(Math.min(next, end.monotonic));
        if (next === this.followers.nextTimerAt) this.routines.noteChange();
        if (next > end.monotonic) {
          if (isAtEnd || this.followers.size === 0) return;
          // One more round, in which they confirm the new time.
          isAtEnd = true;
          this.followers.expireReports();
        }
        this.isSkipping = true;
        this.fireDue();
        onStep?.();
      }
    } finally {
      signal?.removeEventListener('abort', wake);
      this.isAdvancing = false;
      this.isSkipping = false;
      if (isPaused) this.stop = { monotonic: this.monotonic(), now: this.now() };
      this.followers.clockChanged();
      this.arm();
    }
  }

  /** Lets a paused clock run on from where it stands. */
  private runUntil(stop: Stop | undefined): void {
    if (this.stop === undefined) return;
    const [monotonic, now] = [this.monotonic(), this.now()];
    this.stop = stop;
    this.skipped = monotonic - this.real.clock.monotonic();
    this.wallOffset = now - this.real.clock.now() - this.skipped;
    this.followers.clockChanged();
    this.arm();
  }

  private setting(): ClockSetting {
    const { skipped, stop } = this;
    const real = this.real.clock.monotonic();
    // A millisecond more, which `now` may have dropped: a follower must not be behind the timestamps.
    const wall = stop ? stop.now - stop.monotonic : this.real.clock.now() + 1 + this.wallOffset - real;
    return { real, skipped, stop: stop?.monotonic, wall: this.isMoved ? wall : undefined };
  }

  private leaveRealTime(): void {
    if (!this.isMoved) this.wallOffset = -this.skipped;
    this.isMoved = true;
  }

  /** Resolves when all that the last timers have caused is done; with false if `signal` has aborted. */
  private async isQuiet(signal: AbortSignal | undefined): Promise<boolean> {
    // The first turn runs the timers' callbacks, and the second what they have deferred with `soon`.
    for (let quietTurns = 0; quietTurns < 2 && !signal?.aborted;) {
      await new Promise<void>((resolve) => eventLoop.setImmediate(resolve));
      const reports = quietTurns === 1 && this.held.size === 0 && this.followers.poll();
      if (reports) this.hold(reports);
      quietTurns = this.held.size === 0 ? quietTurns + 1 : 0;
      if (quietTurns > 0 || signal?.aborted) continue;
      this.isSkipping = false;
      if (this.alarm === undefined) this.arm();
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
    }
    return !signal?.aborted;
  }

  private get nextTimerAt(): Milliseconds {
    return Math.min(this.pending.nextAt, this.routines.pending.nextAt);
  }

  private skipRoutines(end: Milliseconds): boolean {
    const target = this.routines.skipTarget(Math.min(this.pending.nextAt, this.followers.nextTimerAt, end));
    if (target === undefined) return false;
    this.skipTo(target);
    this.routines.skipTo(target);
    this.arm();
    return true;
  }

  /** Past it by a microsecond, so that rounding cannot leave the clock just short. */
  private skipTo(monotonic: Milliseconds): void {
    this.skipped += Math.max(0, monotonic + 0.001 - (this.real.clock.monotonic() + this.skipped));
    this.followers.timeSkipped();
  }

  private fireDue(): void {
    const monotonic = this.monotonic();
    while (this.nextTimerAt <= monotonic) {
      const isRoutine = this.routines.pending.nextAt < this.pending.nextAt;
      if (!isRoutine) this.routines.noteChange();
      (isRoutine ? this.routines.pending : this.pending).pop()?.fire?.();
    }
    this.arm();
  }

  private arm(): void {
    this.disarm();
    if (this.isSkipping) return;
    const at = this.nextTimerAt;
    if (at === Number.POSITIVE_INFINITY || at > (this.stop?.monotonic ?? at)) return;
    // Node warns of a negative delay.
    const delay = Math.max(0, Math.ceil(at - this.monotonic()));
    this.alarm = { at, timer: this.real.timers.after(delay, () => this.fireDue()) };
  }

  private disarm(): void {
    this.alarm?.timer.cancel();
    this.alarm = undefined;
  }
}
