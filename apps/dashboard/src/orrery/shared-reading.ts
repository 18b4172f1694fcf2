import type { Clock, Milliseconds } from '@orrery/runtime';

/** A costly result that all viewers share. It is read on demand, one read at a time, with a pause after each. */
export class SharedReading<T> {
  private reading: Promise<T> | undefined;
  private expiresAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly read: () => Promise<T>,
    private readonly clock: Pick<Clock, 'monotonic'>,
    private readonly pauseMs: Milliseconds,
  ) {}

  get(): Promise<T> {
    if (this.reading && this.clock.monotonic() < this.expiresAt) return this.reading;
    this.expiresAt = Number.POSITIVE_INFINITY;
    this.reading = this.read().finally(() => {
      this.expiresAt = this.clock.monotonic() + this.pauseMs;
    });
    return this.reading;
  }
}
