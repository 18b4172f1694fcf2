import type { Host, Milliseconds, Routine, Timer } from '@orrery/runtime';

/** One timer for many wishes: it rings at the earliest. */
export class Alarm {
  private timer: Timer | undefined;
  private dueAt = Number.POSITIVE_INFINITY;
  private stopped = false;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers'>,
    private readonly ring: () => void,
  ) {}

  after(delay: Milliseconds, routine?: Routine): void {
    this.at(this.host.clock.now() + delay, routine);
  }

  at(moment: Milliseconds, routine?: Routine): void {
    const { clock, timers } = this.host;
    if (this.stopped || moment >= this.dueAt) return;
    this.timer?.cancel();
    this.dueAt = moment;
    this.timer = timers.after(
      Math.max(1, moment - clock.now()),
      () => {
        this.dueAt = Number.POSITIVE_INFINITY;
        this.ring();
      },
      routine,
    );
  }

  stop(): void {
    this.stopped = true;
    this.timer?.cancel();
  }
}
