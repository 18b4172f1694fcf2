import { Backoff, type Host, type Milliseconds, sleepOrStop } from '@orrery/runtime';
import { BusClosedError, NotPermittedError, PayloadTooLargeError } from '../bus-errors.ts';
import { OverloadedError } from '../messaging/concurrency-gate.ts';
import { type Failure, StreamFullError, type StreamKey, type Streams } from './streams.ts';

export type StreamHost = Pick<Host, 'timers' | 'clock' | 'random' | 'ids' | 'logger'>;

/** Shorter than the two minutes for which JetStream remembers ids. */
const retryTimeout: Milliseconds = 60_000;
const flushTimeout: Milliseconds = 5_000;
/** Further appends are rejected. */
const waitingMax = 1_000_000;
const finalErrors = [BusClosedError, NotPermittedError, PayloadTooLargeError, StreamFullError];

export const brokerBackoff = { initialMs: 50, maxMs: 1_000 };

/** Appends to one stream in the order of the calls, and retries while the broker is away. */
export class StreamProducer {
  private isEnsured = false;
  /** Settles when the broker has the latest append. Only one is in flight, since a later one could overtake its retry, but many wait for one sync. */
  private queue: Promise<unknown> = Promise.resolve();
  /** Settles after the latest append's sync. */
  private latest: Promise<unknown> = Promise.resolve();
  private waiting = 0;
  /** Since when every attempt has failed, and the latest error. */
  private outage: { readonly since: Milliseconds; readonly error: unknown } | undefined;

  constructor(
    private readonly streams: Streams,
    private readonly host: StreamHost,
    private readonly key: StreamKey,
    private readonly bytesMax: number,
  ) {}

  /** Resolves with the event's sequence once it is on disk. After a timeout, it may or may not have been stored. */
  append(event: string, data: Uint8Array, failure?: Failure, metadata?: string): Promise<number> {
    if (this.waiting >= waitingMax) return Promise.reject(new OverloadedError(waitingMax));
    const [id, calledAt] = [this.host.ids.suffix(20), this.host.clock.monotonic()];
    const attempt = () => this.streams.append(this.key, event, data, id, failure, metadata);
    const stored = this.queue.then(() => this.retrying(attempt, calledAt));
    const { sync } = this.streams;
    const synced = sync ? stored.then((sequence) => sync(this.key, sequence).then(() => sequence)) : stored;
    const leave = () => this.waiting--;
    this.waiting++;
    this.queue = stored.catch(() => undefined);
    this.latest = synced.then(leave, leave);
    return synced;
  }

  /** Before the bus closes: gives the appends that nobody awaits five seconds to finish. */
  async flush(): Promise<void> {
    if (this.waiting === 0) return;
    const done = new AbortController();
    void this.latest.then(() => done.abort());
    await sleepOrStop(this.host.timers, flushTimeout, done.signal);
  }

  /** Time in the queue counts towards the timeout only while the broker is away. */
  private async retrying(attempt: () => Promise<number>, calledAt: Milliseconds): Promise<number> {
    const { clock, timers, random } = this.host;
    const backoff = new Backoff(brokerBackoff, random);
    for (;;) {
      const [now, outage] = [clock.monotonic(), this.outage];
      if (outage && now >= Math.max(calledAt, outage.since) + retryTimeout) throw outage.error;
      this.outage = undefined;
      try {
        if (!this.isEnsured) await this.streams.ensure(this.key, this.bytesMax, true);
        this.isEnsured = true;
        return await attempt();
      } catch (error) {
        this.isEnsured = false;
        if (finalErrors.some((type) => error instanceof type)) throw error;
        this.outage = { since: outage?.since ?? now, error };
      }
      await timers.sleep(backoff.next());
    }
  }
}
