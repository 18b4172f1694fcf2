import { Backoff, type Host, type Milliseconds, type Timer } from '@orrery/runtime';

/** A unit that has run this long starts over with the shortest delay. */
const stableAfter: Milliseconds = 10_000;

/** When a unit that has crashed starts again. At most one restart is pending. */
export class RestartSchedule {
  private readonly backoff: Backoff;
  private timer: Timer | undefined;

  constructor(private readonly host: Pick<Host, 'timers' | 'random'>) {
    this.backoff = new Backoff({ initialMs: 200, maxMs: 10_000 }, host.random);
  }

  /** The unit runs from now on. */
  started(): void {
    this.cancel();
    this.timer = this.host.timers.after(stableAfter, () => this.backoff.reset());
  }

  /** Returns the delay. */
  later(restart: () => void): Milliseconds {
    const delay = this.backoff.next();
    this.cancel();
    this.timer = this.host.timers.after(delay, restart);
    return delay;
  }

  cancel(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }
}
