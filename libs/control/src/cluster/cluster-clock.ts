import type { AdjustableTime, Milliseconds } from '@orrery/runtime';

/** The clock of a cluster whose services all share it. */
export interface ClusterClock {
  readonly isPaused: boolean;
  now(): Milliseconds;
  /** No timer is affected. */
  setNow(now: Milliseconds): void;
  setPaused(isPaused: boolean): void;
  /** Resolves when the timers up to the new time have fired, or `signal` has ended it early. */
  advance(by: Milliseconds, signal: AbortSignal): Promise<void>;
  /** Lets time pass during `work` as far as that needs it, also on a paused clock. */
  during<T>(work: () => Promise<T>): Promise<T>;
}

export function adjustableClock(time: AdjustableTime): ClusterClock {
  return {
    get isPaused() {
      return time.isPaused;
    },
    now: () => time.now(),
    setNow: (now) => time.setNow(now),
    setPaused: (isPaused) => (isPaused ? time.pause() : time.resume()),
    advance: (by, signal) => time.advance(by, signal),
    async during(work) {
      const { isPaused } = time;
      time.resume();
      try {
        return await work();
      } finally {
        if (isPaused) time.pause();
      }
    },
  };
}
