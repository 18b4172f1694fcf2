import type { Milliseconds } from '@orrery/runtime';
import { primaryInterval } from './zone-health.ts';

/** A zone's token bucket, which holds one token. */
export class EvictionLimiter {
  private interval = primaryInterval;
  private nextAt: Milliseconds = Number.NEGATIVE_INFINITY;

  /** An empty bucket starts to fill anew, so nodes that return from an outage have a whole interval to report. */
  setInterval(interval: Milliseconds, now: Milliseconds): void {
    if (interval === this.interval) return;
    this.interval = interval;
    if (this.nextAt > now || !Number.isFinite(interval)) this.take(now);
  }

  /** Until the next token: 0 if it is there, infinite while evictions are stopped. */
  delay(now: Milliseconds): Milliseconds {
    return Math.max(0, this.nextAt - now);
  }

  take(now: Milliseconds): void {
    this.nextAt = now + this.interval;
  }
}
