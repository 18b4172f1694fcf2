import { type LogEntry, LogExpiredError, StreamBrokenError, tokenName } from '@orrery/bus';
import type { Clock, Milliseconds } from '@orrery/runtime';
import { type ActiveFault, type ActiveFaults, delayOf } from './active-faults.ts';
import { selectsRequest } from './request-filter.ts';

type Result = IteratorResult<LogEntry>;
interface Arrival {
  readonly result: Result;
  readonly at: Milliseconds;
}

/** Entries that are read ahead; further ones wait at the broker, and so lag more. */
const aheadMax = 16_384;

/**
 * A follower of the registry log that has met a fault. A log neither loses nor reorders entries: they come late, or the following ends with an error. It
 * reads ahead while it holds entries back, so that each is late by the fault's delay and not by the sum of all before it.
 */
export class FaultyFollower {
  private readonly arrivals: Promise<Arrival>[] = [];
  private isLeft = false;
  private readonly aborted = Promise.withResolvers<void>();
  private readonly abort = (): void => this.aborted.resolve();

  constructor(
    private readonly faults: ActiveFaults,
    private readonly clock: Clock,
    private readonly entries: AsyncIterator<LogEntry>,
    private readonly signal: AbortSignal,
    first: Result,
  ) {
    signal.addEventListener('abort', this.abort, { once: true });
    this.take(Promise.resolve(first));
  }

  async next(): Promise<Result> {
    try {
      const { result, at } = await (this.arrivals[0] ?? this.take(this.entries.next()));
      if (!result.done && this.faults.size > 0) await this.strike(result.value, at);
      this.arrivals.shift();
      return result.done || this.signal.aborted ? await this.return() : result;
    } catch (error) {
      await this.return();
      throw error;
    }
  }

  async return(): Promise<Result> {
    this.isLeft = true;
    this.signal.removeEventListener('abort', this.abort);
    // Not awaited: it stands behind a read that may wait for the next entry.
    this.entries.return?.().catch(() => undefined);
    return { done: true, value: undefined };
  }

  private take(reading: Promise<Result>): Promise<Arrival> {
    const arrival = reading.then((result) => {
      const goesOn = !result.done && !this.isLeft && this.faults.size > 0 && this.arrivals.length < aheadMax;
      if (goesOn) this.take(this.entries.next());
      return { result, at: this.clock.monotonic() };
    });
    // `next` throws it, when its turn comes.
    arrival.catch(() => undefined);
    this.arrivals.push(arrival);
    return arrival;
  }

  private async strike({ subject, position }: LogEntry, arrivedAt: Milliseconds): Promise<void> {
    const { faults } = this;
    const [, , group = '', resource = '', , namespace = ''] = subject.split('.').map(tokenName);
    const event = { verb: 'watch', group: group === 'core' ? '' : group, resource, subresource: '', namespace };
    const ofResource = (fault: ActiveFault): boolean => selectsRequest(fault, event);
    const ofBroker = (fault: ActiveFault): boolean => fault.inbound && fault.subjects.length === 0;
    if (faults.striking('watch-expire', ofResource).length > 0) throw new LogExpiredError(position - 1, position + 1);
    if (faults.striking('watch-break', ofResource).length > 0) throw new StreamBrokenError(subject, position, 0);
    const delay = delayOf([...faults.striking('watch-lag', ofResource), ...faults.striking('delay', ofBroker)]);
    const wait = arrivedAt + delay - this.clock.monotonic();
    if (wait > 0 || faults.isStalled) await Promise.race([faults.wait(wait), this.aborted.promise]);
    while (!this.signal.aborted && faults.of('cut').some(ofBroker)) {
      await Promise.race([faults.changed, this.aborted.promise]);
    }
  }
}
