import type { Host, Milliseconds } from '@orrery/runtime';

const sliceMax: Milliseconds = 10;

/** Runs that wait for no I/O follow each other without a turn of the event loop, in which probes and Lease renewals are served. */
export class TimeSlices {
  private readonly time: Pick<Host, 'clock' | 'timers'>;
  private begunAt: Milliseconds = 0;
  private nextTurn: Promise<void> | undefined;

  constructor(host: Host) {
    this.time = host.real ?? host;
  }

  /** What a worker has to wait for before its next run; `undefined` while the slice lasts, which it always does in virtual time. */
  pause(): Promise<void> | undefined {
    const now = this.time.clock.monotonic();
    if (this.nextTurn !== undefined) return now - this.begunAt < sliceMax ? undefined : this.nextTurn;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.begunAt = now;
    this.nextTurn = promise;
    this.time.timers.soon(() => {
      this.nextTurn = undefined;
      resolve();
    });
    return undefined;
  }
}
