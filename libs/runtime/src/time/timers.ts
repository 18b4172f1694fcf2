import { shareIdentity } from '../identity/share-identity.ts';
import type { Milliseconds } from './clock.ts';

/** A pending timer. `cancel` may be called at any time and any number of times. */
export interface Timer {
  cancel(): void;
}

/**
 * Marks a timer whose owner sets it again after each run, and whose runs find the same while nothing else happens: a heartbeat, a probe that succeeds.
 * A long advance skips such runs. Every other timer counts as a change when it fires, and so does a routine one that is cancelled.
 */
export interface Routine {
  /** Between two runs. */
  readonly period: Milliseconds;
  /** Called after the clock has jumped over so many runs. The timer stays set, for the next run in its rhythm. */
  onSkipped?(runs: number): void;
}

/** Where all code gets its timers from, so that a test or the simulator decides when they fire. */
export interface Timers {
  /** Calls `callback` once, `delay` milliseconds from now, never before this call has returned. */
  after(delay: Milliseconds, callback: () => void, routine?: Routine): Timer;
  /** Calls `callback` once all that has already arrived from outside has been taken in, so that one step can serve it all. No time passes. */
  soon(callback: () => void): void;
  /** Calls `callback` every `interval` milliseconds until cancelled. */
  every(interval: Milliseconds, callback: () => void, routine?: Routine): Timer;
  /**
   * Resolves after `delay` milliseconds; rejects with `AbortedError` as soon as `signal` aborts.
   * The underlying timer never keeps the process alive longer than the signal says.
   */
  sleep(delay: Milliseconds, signal?: AbortSignal, routine?: Routine): Promise<void>;
  /** Only where time is virtual or can be advanced: none is skipped until `work`, which is done outside, has ended. */
  hold?(work: Promise<unknown>): void;
  /** Only where an advance skips routine timers: it skips none until this is cancelled, which counts as a change. */
  preventSkips?(): Timer;
}

/** Reports a change that no timer has caused, and that routine timers have to see before an advance skips them. */
export function noteChange(timers: Timers): void {
  timers.preventSkips?.().cancel();
}

/** An operation was given up because its `AbortSignal` fired. */
export class AbortedError extends Error {
  override readonly name = 'AbortedError';
  constructor(operation: string, options?: ErrorOptions) {
    super(`${operation} was aborted`, options);
  }
}

shareIdentity({ AbortedError });

/** For `catch`: an abort is no failure, and every other error is thrown again. */
export function ignoreAbort(error: unknown): void {
  if (!(error instanceof AbortedError)) throw error;
}
