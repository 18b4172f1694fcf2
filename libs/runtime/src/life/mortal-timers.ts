import type { Milliseconds } from '../time/clock.ts';
import { sleepUsing } from '../time/sleep.ts';
import { noteChange, type Routine, type Timer, type Timers } from '../time/timers.ts';
import type { Life } from './life.ts';

/** Timers that stop with the life that they belong to, and wait while it is paused. */
export class MortalTimers implements Timers {
  /** Those that wait: nothing of them stays behind in the event loop, or in virtual time. */
  readonly #pending = new Set<Timer>();
  /** Node never collects a signal from `AbortSignal.any` that has a listener, so a pending sleep would keep the dead process in memory. */
  readonly #sleeps = new Map<() => void, AbortSignal>();

  constructor(
    private readonly timers: Timers,
    private readonly life: Life,
  ) {
    life.onEnd(() => {
      for (const timer of this.#pending) timer.cancel();
      this.#pending.clear();
      noteChange(timers);
      for (const [listener, signal] of this.#sleeps) signal.removeEventListener('abort', listener);
      this.#sleeps.clear();
    });
  }

  after(delay: Milliseconds, callback: () => void, routine?: Routine): Timer {
    let isCancelled = false;
    const timer = this.timers.after(
      delay,
      () => {
        this.#pending.delete(timer);
        this.life.run(() => {
          if (!isCancelled) callback();
        });
      },
      routine,
    );
    return this.#remember(timer, () => {
      isCancelled = true;
    });
  }

  soon(callback: () => void): void {
    this.timers.soon(() => this.life.run(callback));
  }

  every(interval: Milliseconds, callback: () => void, routine?: Routine): Timer {
    let isCancelled = false;
    let isMissed = false;
    const timer = this.timers.every(
      interval,
      () => {
        // An interval timer that was held up fires once, however many times it was due.
        if (isMissed) return;
        isMissed = true;
        this.life.run(() => {
          isMissed = false;
          if (!isCancelled) callback();
        });
      },
      routine,
    );
    return this.#remember(timer, () => {
      isCancelled = true;
    });
  }

  sleep(delay: Milliseconds, signal?: AbortSignal, routine?: Routine): Promise<void> {
    return sleepUsing((ms, callback) => this.after(ms, callback, routine), delay, signal, this.#sleeps);
  }

  hold(work: Promise<unknown>): void {
    this.timers.hold?.(work);
  }

  preventSkips(): Timer {
    return this.#remember(this.timers.preventSkips?.() ?? { cancel() {} }, () => {});
  }

  #remember(timer: Timer, cancelled: () => void): Timer {
    if (this.life.isOver) timer.cancel();
    else this.#pending.add(timer);
    return {
      cancel: () => {
        cancelled();
        this.#pending.delete(timer);
        timer.cancel();
      },
    };
  }
}
