import type { AdjustableTime, ClockFollowers, Milliseconds } from '@orrery/runtime';

/** The clock of a cluster whose services all share it. */
export interface ClusterClock {
  readonly isPaused: boolean;
  /** It moves only while somebody waits, and so do the host's timers. */
  readonly isVirtual: boolean;
  /** Nobody has set, paused or advanced it. */
  readonly followsRealTime: boolean;
  /** Absent in virtual time, which no other process can follow. */
  readonly followers?: ClockFollowers;
  now(): Milliseconds;
  /** `undefined`: the real time. No timer is affected. */
  setNow(now: Milliseconds | undefined): void;
  setPaused(isPaused: boolean): void;
  /** Resolves when the timers up to the new time have fired, or `signal` has ended it early. */
  advance(by: Milliseconds, signal: AbortSignal, onStep: () => void): Promise<void>;
  /** Fires the same timers as `advance`, but a clock that follows the real time stays on it. */
  runTimers(by: Milliseconds, signal: AbortSignal): Promise<void>;
  /** An advance skips no time until `work` has ended. */
  hold(work: Promise<unknown>): void;
  /** Lets time pass during `work` as far as that needs it, also on a paused clock. */
  during<T>(work: () => Promise<T>): Promise<T>;
}

export function adjustableClock(time: AdjustableTime): ClusterClock {
  return {
    get isPaused() {
      return time.isPaused;
    },
    isVirtual: false,
    followers: time.followers,
    get followsRealTime() {
      return time.followsRealTime;
    },
    now: () => time.now(),
    setNow: (now) => (now === undefined ? time.followRealTime() : time.setNow(now)),
    setPaused: (isPaused) => (isPaused ? time.pause() : time.resume()),
    advance: (by, signal, onStep) => time.advance(by, signal, onStep),
    runTimers: (by, signal) => time.runTimers(by, signal),
    hold: (work) => time.hold(work),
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
