import type { Random } from '../random/random.ts';
import type { Milliseconds } from './clock.ts';

export interface BackoffOptions {
  /** Upper bound of the first delay. */
  readonly initialMs: Milliseconds;
  /** No delay is longer. */
  readonly maxMs: Milliseconds;
}

/** Capped exponential backoff with jitter: the bound doubles with each delay, and a delay lies in the upper half of its bound. */
export class Backoff {
  private boundMs: Milliseconds;

  constructor(
    private readonly options: BackoffOptions,
    private readonly random: Pick<Random, 'next'>,
  ) {
    this.boundMs = options.initialMs;
  }

  /** How long to wait before the next attempt. */
  next(): Milliseconds {
    const boundMs = Math.min(this.boundMs, this.options.maxMs);
    this.boundMs = 2 * boundMs;
    return Math.ceil((boundMs * (1 + this.random.next())) / 2);
  }

  /** An attempt has succeeded. */
  reset(): void {
    this.boundMs = this.options.initialMs;
  }
}
