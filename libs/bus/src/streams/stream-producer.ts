import { Backoff, type Host, type Milliseconds } from '@orrery/runtime';
import { BusClosedError, NotPermittedError, PayloadTooLargeError } from '../bus-errors.ts';
import { StreamFullError, type StreamKey, type Streams } from './streams.ts';

export type StreamHost = Pick<Host, 'timers' | 'clock' | 'random' | 'ids' | 'logger'>;

/** Shorter than the two minutes for which JetStream remembers ids. */
const retryTimeout: Milliseconds = 60_000;
const finalErrors = [BusClosedError, NotPermittedError, PayloadTooLargeError, StreamFullError];

export const brokerBackoff = { initialMs: 50, maxMs: 1_000 };

/** Appends to one stream, and retries while the broker is away. */
export class StreamProducer {
  private ensuring: Promise<void> | undefined;

  constructor(
    private readonly streams: Streams,
    private readonly host: StreamHost,
    private readonly key: StreamKey,
    private readonly bytesMax: number,
  ) {}

  /** Resolves with the event's sequence. After a timeout, it may or may not have been stored. */
  async append(event: string, data: Uint8Array): Promise<number> {
    const { clock, timers, random, ids } = this.host;
    const [id, backoff, deadline] = [
      ids.suffix(20),
      new Backoff(brokerBackoff, random),
      clock.monotonic() + retryTimeout,
    ];
    for (;;) {
      try {
        this.ensuring ??= this.streams.ensure(this.key, this.bytesMax, true);
        await this.ensuring;
        return await this.streams.append(this.key, event, data, id);
      } catch (error) {
        this.ensuring = undefined;
        if (finalErrors.some((type) => error instanceof type) || clock.monotonic() >= deadline) throw error;
      }
      await timers.sleep(backoff.next());
    }
  }
}
