import type { Clock, Milliseconds } from '@orrery/runtime';

/** Longer than a request's timeout and the writer's backoff together: failures further apart are separate outages. */
const OUTAGE_GAP_MS = 8_000;

/** Tells a stream that is stuck from one that is electing a leader: its requests fail for longer. */
export class StuckStreamDetector {
  private outage: { readonly since: Milliseconds; last: Milliseconds } | undefined;

  constructor(
    private readonly clock: Pick<Clock, 'monotonic'>,
    private readonly stuckAfterMs: Milliseconds,
  ) {}

  /** True once for each `stuckAfterMs` of failures. */
  noteFailure(): boolean {
    const now = this.clock.monotonic();
    if (this.outage === undefined || now - this.outage.last > OUTAGE_GAP_MS) this.outage = { since: now, last: now };
    this.outage.last = now;
    const isStuck = now - this.outage.since >= this.stuckAfterMs;
    if (isStuck) this.reset();
    return isStuck;
  }

  reset(): void {
    this.outage = undefined;
  }
}
