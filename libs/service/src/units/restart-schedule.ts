import { Backoff, type Host, type Milliseconds, type Timer } from '@orrery/runtime';

/** A unit that has run this long starts over with the shortest delay. */
const stableAfter: Milliseconds = 10_000;
/** For so long a crash is remembered. */
export const crashMemory: Milliseconds = 60_000;

/** When a unit that has crashed starts again. At most one restart is pending. */
export class RestartSchedule {
  private readonly backoff: Backoff;
  private timer: Timer | undefined;
  private crashes: Milliseconds[] = [];

  constructor(private readonly host: Pick<Host, 'timers' | 'random'> & Partial<Pick<Host, 'clock'>>) {
    this.backoff = new Backoff({ initialMs: 200, maxMs: 10_000 }, host.random);
  }

  /** Since each recent crash, the oldest first. */
  get crashAges(): Milliseconds[] {
    const now = this.host.clock?.monotonic() ?? 0;
    return this.crashes.map((at) => Math.round(now - at)).filter((age) => age < crashMemory);
  }

  /** The unit runs from now on. */
  started(): void {
    this.cancel();
    this.timer = this.host.timers.after(stableAfter, () => this.backoff.reset());
  }

  /** Returns the delay. */
  later(restart: () => void): Milliseconds {
    const delay = this.backoff.next();
    const now = this.host.clock?.monotonic();
    if (now !== undefined) this.crashes = [...this.crashes.filter((at) => now - at < crashMemory), now];
    this.cancel();
    this.timer = this.host.timers.after(delay, restart);
    return delay;
  }

  cancel(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }
}
