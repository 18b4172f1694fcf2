import type { ClusterControl } from '@orrery/control';
import type { Milliseconds } from '@orrery/runtime';

/** A test cluster's clock, in virtual or real time, with the operations of `orrery time`. */
export class TestClock {
  constructor(private readonly control: ClusterControl) {}

  /** Milliseconds since the Unix epoch. */
  now(): Milliseconds {
    return this.control.now;
  }

  /** Lets a duration such as `6h` pass, with timers firing in order. */
  advance(duration: string): Promise<void> {
    return this.control.advance(duration, new AbortController().signal);
  }

  pause(): Promise<void> {
    return this.control.setPaused(true);
  }

  /** Rejects in virtual time. */
  resume(): Promise<void> {
    return this.control.setPaused(false);
  }
}
