import { invariant } from '../invariant.ts';
import type { Clock, Milliseconds } from './clock.ts';
import { inMilliseconds } from './duration.ts';
import { eventLoop } from './event-loop.ts';
import { IdleSkips, type TimerKind } from './idle-skips.ts';
import { sleepUsing } from './sleep.ts';
import { type HeapEntry, TimerHeap } from './timer-heap.ts';
import type { Routine, Timer, Timers } from './timers.ts';

/** 2026-01-01T00:00:00Z: a fixed start, so that two runs print the same times. */
const START: Milliseconds = Date.UTC(2026, 0, 1);

export interface RunUntilOptions {
  /** How much virtual time may pass before `runUntil` gives up. Default 10 minutes. */
  readonly limit?: Milliseconds | string;
}

export interface VirtualTimeOptions {
  /** An advance jumps over periods in which only routine timers are due. Default: every timer fires. */
  readonly skipIdle?: boolean | undefined;
  /** Called with the length of each advance, before it begins. */
  readonly onAdvance?: ((duration: Milliseconds) => void) | undefined;
}

/** A wait, such as `waitFor` or `runUntil`, timed out, or nothing was left that could meet its condition. */
export class ConditionNotMetError extends Error {
  override readonly name = 'ConditionNotMetError';
}

/**
 * Time that stands still until a test moves it. Timers fire in order of their due time, then of their making; after each, all promise work
 * that it caused is done before the next one fires. What waits for real I/O is not waited for, unless it is held (`holdTime`).
 */
export class VirtualTime implements Clock, Timers {
  private readonly pending: TimerHeap | IdleSkips;
  private readonly skips: IdleSkips | undefined;
  /** How many are under way. Only they skip: the condition of a wait may depend on a routine timer. */
  private advances = 0;
  private elapsed: Milliseconds = 0;
  private order = 0;
  private readonly held = new Set<Promise<unknown>>();
  /** Moves of time run one after another. */
  private moving: Promise<void> = Promise.resolve();

  constructor(
    private start: Milliseconds = START,
    private readonly options: VirtualTimeOptions = {},
  ) {
    this.skips = options.skipIdle ? new IdleSkips(() => this.elapsed) : undefined;
    this.pending = this.skips ?? new TimerHeap();
  }

  now(): Milliseconds {
    return Math.floor(this.start + this.elapsed);
  }

  monotonic(): Milliseconds {
    return this.elapsed;
  }

  /** Sets the wall clock, also back. No timer is affected. */
  setNow(now: Milliseconds): void {
    this.start = now - this.elapsed;
  }

  after(delay: Milliseconds, callback: () => void, routine?: Routine): Timer {
    return this.once(delay, callback, routine);
  }

  /** Nothing arrives from outside: with the promise work at hand. */
  soon(callback: () => void): void {
    eventLoop.queueMicrotask(callback);
  }

  every(interval: Milliseconds, callback: () => void, routine?: Routine): Timer {
    invariant(interval > 0, `an interval of ${interval} ms would stop virtual time`);
    const fire = (): void => {
      entry = this.schedule(interval, fire, routine);
      callback();
    };
    let entry = this.schedule(interval, fire, routine);
    return { cancel: () => this.cancel(entry, routine) };
  }

  sleep(delay: Milliseconds, signal?: AbortSignal, routine?: Routine): Promise<void> {
    return sleepUsing((ms, callback) => this.after(ms, callback, routine), delay, signal);
  }

  /** No advance skips a timer until the result is cancelled. */
  preventSkips(): Timer {
    return this.skips?.routines.preventSkips() ?? { cancel: nothing };
  }

  /** Timers for a service whose housekeeping changes no object, such as storage. Those that fall due within a skip fire once, at its end. */
  backgroundTimers(): Timers {
    if (this.skips === undefined) return this;
    const after = (delay: Milliseconds, callback: () => void) => this.once(delay, callback, 'background');
    return {
      after,
      every: (period, callback) => this.every(period, callback, { period, onSkipped: () => callback() }),
      sleep: (delay, signal) => sleepUsing(after, delay, signal),
      soon: (callback) => this.soon(callback),
      hold: (work) => this.hold(work),
      preventSkips: () => this.preventSkips(),
    };
  }

  /** How many timers wait. Zero after everything has been stopped, or something leaks. */
  get pendingTimers(): number {
    return this.pending.size;
  }

  /** Lets `by` pass: milliseconds, or a duration such as `1h30m`. Resolves when all that fell due is done. */
  advance(by: Milliseconds | string): Promise<void> {
    const duration = inMilliseconds(by);
    return this.move(() =>
      this.asAdvance(duration, async () => {
        const target = this.elapsed + duration;
        await this.settled();
        while (await this.fireNext(target)) await this.settled();
        this.elapsed = target;
      }),
    );
  }

  /** Runs `wait`, which lets `duration` pass through `runUntil`, with the skips of an advance. */
  async asAdvance(duration: Milliseconds, wait: () => Promise<void>): Promise<void> {
    this.options.onAdvance?.(duration);
    this.skips?.routines.noteChange();
    this.advances += 1;
    try {
      await wait();
    } finally {
      this.advances -= 1;
    }
  }

  /** Lets time pass, timer by timer, until `condition` holds. Throws `ConditionNotMetError` at the limit. */
  runUntil(condition: () => boolean, options: RunUntilOptions = {}): Promise<void> {
    const limit = inMilliseconds(options.limit ?? '10m');
    return this.move(async () => {
      const target = this.elapsed + limit;
      await this.settled();
      while (!condition()) {
        if (!(await this.fireNext(target))) {
          throw new ConditionNotMetError(`condition not met within ${limit} ms of virtual time`);
        }
        await this.settled();
      }
    });
  }

  /** Lets all promise work finish without time passing. */
  settle(): Promise<void> {
    return this.move(() => this.settled());
  }

  /** No time passes until `work`, which is done outside, has ended: for programs beside the simulated ones, such as a real etcd. */
  hold(work: Promise<unknown>): void {
    const ended = work.then(nothing, nothing).finally(() => this.held.delete(ended));
    this.held.add(ended);
  }

  /** Lets all promise work finish, and what is held, and what comes of it. */
  private async settled(): Promise<void> {
    await emptyQueue();
    while (this.held.size > 0) {
      await Promise.race(this.held);
      await emptyQueue();
    }
  }

  private once(delay: Milliseconds, callback: () => void, kind: TimerKind): Timer {
    const entry = this.schedule(delay, callback, kind);
    return { cancel: () => this.cancel(entry, kind) };
  }

  private cancel(entry: HeapEntry, kind: TimerKind): void {
    if (entry.fire !== undefined && typeof kind === 'object') this.skips?.routines.noteChange();
    entry.fire = undefined;
  }

  private schedule(delay: Milliseconds, fire: () => void, kind: TimerKind): HeapEntry {
    this.order += 1;
    const entry: HeapEntry = { at: this.elapsed + Math.max(0, delay), order: this.order, fire };
    this.pending.push(entry, kind);
    return entry;
  }

  private async fireNext(target: Milliseconds): Promise<boolean> {
    if (this.skipIdlePeriod(target)) return true;
    const next = this.pending.peek();
    if (next === undefined || next.at > target) return false;
    // A background timer may be late.
    this.elapsed = Math.max(this.elapsed, next.at);
    this.pending.pop();
    const { fire } = next;
    next.fire = undefined;
    fire?.();
    return true;
  }

  private skipIdlePeriod(end: Milliseconds): boolean {
    const target = this.advances > 0 ? this.skips?.skipTarget(end) : undefined;
    if (target === undefined) return false;
    this.elapsed = target;
    this.skips?.routines.skipTo(target);
    return true;
  }

  private move(step: () => Promise<void>): Promise<void> {
    const moved = this.moving.then(step);
    this.moving = moved.catch(() => undefined);
    return moved;
  }
}

/** The microtask queue is empty when an immediate runs. */
function emptyQueue(): Promise<void> {
  return new Promise((resolve) => eventLoop.setImmediate(resolve));
}

function nothing(): void {}

/** Answers `work`; virtual time waits for it, real time does not. */
export function holdTime<T>(timers: Timers, work: Promise<T>): Promise<T> {
  timers.hold?.(work);
  return work;
}
