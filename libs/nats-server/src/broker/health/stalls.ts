import type { Clock, Milliseconds } from '@orrery/runtime';

/** Says whether a condition has held, with the same state, in all rounds of that duration. */
export type Lasts = (condition: string, state: string, duration: Milliseconds) => boolean;

/** Since when each condition has held. One that a round does not ask for is forgotten. */
export class Stalls {
  private stalls = new Map<string, { readonly state: string; readonly since: Milliseconds }>();

  constructor(private readonly clock: Pick<Clock, 'monotonic'>) {}

  nextRound(): Lasts {
    const earlier = this.stalls;
    const now = this.clock.monotonic();
    this.stalls = new Map();
    return (condition, state, duration) => {
      const known = earlier.get(condition);
      const stall = known?.state === state ? known : { state, since: now };
      this.stalls.set(condition, stall);
      return now - stall.since >= duration;
    };
  }
}
