import type { Random } from '../random/random.ts';
import type { Milliseconds } from './clock.ts';

export interface BackoffOptions {
  /** Upper bound of the first delay. */
  readonly initialMs: Milliseconds;
  /** No delay is longer. */
  readonly maxMs: Milliseconds;
}

/** Capped exponential backoff without jitter: `initialMs` before the first retry (`retries` is 0), then twice as long each time. */
export function backoffDelay({ initialMs, maxMs }: BackoffOptions, retries: number): Milliseconds {
  // An infinite factor would turn an initial delay of 0 into NaN.
  return Math.min(initialMs * 2 ** Math.min(retries, 64), maxMs);
}

/** The same sequence, for callers that store the last delay instead of a count. */
export function nextBackoffDelay(lastMs: Milliseconds, maxMs: Milliseconds): Milliseconds {
  return backoffDelay({ initialMs: lastMs, maxMs }, 1);
}

/** Capped exponential backoff with jitter: the bound doubles with each delay, and a delay lies in the upper half of its bound. */
export class Backoff {
  private retries = 0;

  constructor(
    private readonly options: BackoffOptions,
    private readonly random: Pick<Random, 'next'>,
  ) {}

  /** How long to wait before the next attempt. */
  next(): Milliseconds {
    const boundMs = backoffDelay(this.options, this.retries);
    this.retries += 1;
    return Math.ceil((boundMs * (1 + this.random.next())) / 2);
  }

  /** An attempt has succeeded. */
  reset(): void {
    this.retries = 0;
  }
}
