import type { ClusterControl } from '@orrery/control';
import { checkOptions, type FollowerStatus, type Milliseconds, rule, type VirtualTime } from '@orrery/runtime';
import { driveFakeTimers, type FakeTimers } from './other-clients/fake-timers.driver.ts';

/** A test cluster's clock, in virtual or real time, with the operations of `orrery time`. */
export class TestClock {
  private endDriving: (() => void) | undefined;

  constructor(
    private readonly control: ClusterControl,
    private readonly virtualTime?: VirtualTime,
  ) {}

  /** Milliseconds since the Unix epoch. */
  now(): Milliseconds {
    return this.control.now;
  }

  /** Lets a duration such as `6h`, or milliseconds, pass, with timers firing in order. `waitForJobs` skips no time while a Job runs a local binary. */
  async advance(duration: string | Milliseconds, options: { readonly waitForJobs?: boolean } = {}): Promise<void> {
    checkOptions('cluster.clock.advance', options, { waitForJobs: rule.boolean });
    for (const warning of await this.control.advance(duration, new AbortController().signal, options))
      process.emitWarning(warning, 'ClockWarning');
  }

  /** The processes that were built with `orrery go-clock` and follow this clock, each with its next timer. */
  async followers(): Promise<FollowerStatus[]> {
    return (await this.control.followers?.statuses()) ?? [];
  }

  /** As `advance`, but a clock that follows the real time stays on it, unless it has `followers`. Waits that count from a timestamp, such as `minReadySeconds`, then end no sooner. */
  runTimers(duration: string | Milliseconds, signal?: AbortSignal): Promise<void> {
    return this.control.runTimers(duration, signal);
  }

  /** Stops the clock. An advance still moves it. */
  pause(): Promise<void> {
    return this.control.setPaused(true);
  }

  /** Rejects in virtual time. */
  resume(): Promise<void> {
    return this.control.setPaused(false);
  }

  /** Fakes `setTimeout`, `setInterval` and `Date` with `jest`, `vi` or `mock.timers`, and has them follow the cluster's virtual time until it closes. */
  drive(timers: FakeTimers): void {
    if (!this.virtualTime) throw new Error('fake timers follow only virtual time; leave out time: "real"');
    this.release();
    this.endDriving = driveFakeTimers(this.virtualTime, timers);
  }

  /** Gives the test its real timers back. */
  release(): void {
    this.endDriving?.();
    this.endDriving = undefined;
  }
}
