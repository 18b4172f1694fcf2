import { BusClosedError, NoResponderError, NotPermittedError } from '../bus-errors.ts';
import { mustFit } from '../messaging/requester.ts';
import { jetStreamName, streamSubjects } from '../streams/stream-subjects.ts';
import type {
  Acknowledgement,
  ConsumerKey,
  Delivery,
  Failure,
  StoredEvent,
  StreamKey,
  StreamState,
  Streams,
} from '../streams/streams.ts';
import type { MemoryBroker } from './memory-broker.ts';
import { MemoryStream } from './memory-stream.ts';
import type { MemoryWire } from './memory-wire.ts';

/** The streams of a `MemoryBroker`, as one connection sees them. */
export class MemoryStreams implements Streams {
  constructor(
    private readonly broker: MemoryBroker,
    private readonly wire: MemoryWire,
    private readonly closed: AbortSignal,
  ) {}

  async ensure(key: StreamKey, bytesMax: number, resizes: boolean): Promise<void> {
    await this.reach(streamSubjects.stream(key, 'CREATE'));
    const found = this.find(key);
    if (!found) this.broker.streams.set(jetStreamName(key), new MemoryStream(key.name, bytesMax, this.broker.timers));
    else if (resizes && found.bytesMax !== bytesMax)
      (await this.open(key, streamSubjects.stream(key, 'UPDATE'))).bytesMax = bytesMax;
  }

  async append(
    key: StreamKey,
    event: string,
    data: Uint8Array,
    id: string,
    failure?: Failure,
    metadata?: string,
  ): Promise<number> {
    const subject = streamSubjects.event(key, event);
    mustFit(this.wire, subject, data);
    return (await this.open(key, subject)).append(event, data, id, failure, metadata);
  }

  async ensureConsumer(key: ConsumerKey, ackWaitMs: number): Promise<void> {
    (await this.open(key, streamSubjects.consumer(key, 'DURABLE.CREATE'))).ensureConsumer(key.consumer, ackWaitMs);
  }

  async next(key: ConsumerKey, signal: AbortSignal): Promise<Delivery | undefined> {
    const stream = await this.open(key, streamSubjects.consumer(key, 'MSG.NEXT'));
    const signals = [signal, this.closed];
    return new Promise((resolve) => {
      const look = () => {
        const isOver = !this.broker.isRunning || signals.some(({ aborted }) => aborted);
        const delivery = isOver ? undefined : stream.take(key.consumer);
        if (!delivery && !isOver) return;
        stream.listeners.delete(look);
        for (const one of signals) one.removeEventListener('abort', look);
        resolve(delivery);
      };
      stream.listeners.add(look);
      for (const one of signals) one.addEventListener('abort', look);
      look();
    });
  }

  async acknowledge(key: ConsumerKey, { sequence }: Delivery, how: Acknowledgement): Promise<void> {
    if (this.broker.isRunning && !this.closed.aborted && this.wire.may('publish', streamSubjects.acknowledgements(key)))
      this.find(key)?.acknowledge(key.consumer, sequence, how);
  }

  async read(key: StreamKey, after: number, count: number): Promise<StoredEvent[]> {
    await this.reach(streamSubjects.stream(key, 'INFO'));
    return this.find(key)?.read(after, count) ?? [];
  }

  async peek(key: StreamKey, after: number): Promise<StoredEvent | undefined> {
    await this.reach(streamSubjects.stream(key, 'MSG.GET'));
    return this.find(key)?.peek(after);
  }

  async names(cluster: string): Promise<string[]> {
    await this.reach('$JS.API.STREAM.NAMES');
    const prefix = jetStreamName({ cluster, name: '' });
    return [...this.broker.streams.keys()].flatMap((name) =>
      name.startsWith(prefix) ? name.slice(prefix.length) : [],
    );
  }

  async state(key: StreamKey): Promise<StreamState | undefined> {
    await this.reach(streamSubjects.consumers(key));
    return this.find(key)?.state();
  }

  async deleteEvent(key: StreamKey, sequence: number): Promise<void> {
    (await this.open(key, streamSubjects.stream(key, 'MSG.DELETE'))).deleteEvent(sequence);
  }

  async deleteConsumer(key: ConsumerKey): Promise<void> {
    (await this.open(key, streamSubjects.consumer(key, 'DELETE'))).deleteConsumer(key.consumer);
  }

  private async open(key: StreamKey, subject: string): Promise<MemoryStream> {
    await this.reach(subject);
    return this.find(key) ?? Promise.reject(new NoResponderError(subject));
  }

  private find(key: StreamKey): MemoryStream | undefined {
    return this.broker.streams.get(jetStreamName(key));
  }

  /** Takes a turn of the event loop, so that a backlog does not keep the process's other services waiting. */
  private async reach(subject: string): Promise<void> {
    await new Promise<void>((resolve) => this.broker.timers.soon(resolve));
    if (this.closed.aborted) throw new BusClosedError();
    if (!this.wire.may('publish', subject)) throw new NotPermittedError(subject);
    await this.broker.up(subject);
  }
}
