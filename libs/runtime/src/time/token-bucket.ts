import type { Milliseconds } from './clock.ts';

/** Lets `burst` things pass at once, and `perSecond` a second after that. Full at first. Pure: told the time, on any clock that never runs backwards. */
export class TokenBucket {
  private tokens: number;

  constructor(
    private readonly perSecond: number,
    private readonly burst: number,
    private filledAt: Milliseconds,
  ) {
    this.tokens = burst;
  }

  /** Takes a token. False where none is left, which costs nothing. */
  tryTake(now: Milliseconds): boolean {
    const refilled = this.tokens + ((now - this.filledAt) / 1_000) * this.perSecond;
    this.tokens = Math.min(this.burst, refilled);
    this.filledAt = now;
    if (this.tokens < 1) return false;
    this.tokens -= 1;
    return true;
  }
}
