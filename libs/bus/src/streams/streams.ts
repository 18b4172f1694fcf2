import { shareIdentity } from '@orrery/runtime';

/** Names a stream of users' events. Its subjects are `<cluster>.events.<name>.>`. */
export interface StreamKey {
  readonly cluster: string;
  readonly name: string;
}

/** A durable consumer of a whole stream. */
export interface ConsumerKey extends StreamKey {
  readonly consumer: string;
}

/** Why an event became a dead letter. */
export interface Failure {
  /** Of its last delivery. */
  readonly error: string;
  /** When it was given up, in RFC 3339. */
  readonly time: string;
  /** Its position in its original stream. */
  readonly sequence: number;
}

export interface StoredEvent {
  /** The subject's tokens after the stream's name. */
  readonly event: string;
  readonly data: Uint8Array;
  /** Its position in the stream, from 1. */
  readonly sequence: number;
  /** From its `append`. Deliveries may lack it. */
  readonly id?: string | undefined;
  /** Of a dead letter, unless release 0.3 stored it. */
  readonly failure?: Failure | undefined;
  /** The producer's headers, from `packedHeaders`. */
  readonly metadata?: string | undefined;
}

export interface Delivery extends StoredEvent {
  /** 1 for the first delivery to this consumer. */
  readonly attempt: number;
  /** The broker's name for this delivery. */
  readonly receipt: string;
}

/** `working` starts the ack wait again. A number asks for a redelivery after so many milliseconds. */
export type Acknowledgement = 'done' | 'working' | number;

/** A consumer's position, as the broker has it. */
export interface ConsumerState {
  readonly name: string;
  /** The highest sequence that it has been given. */
  readonly delivered: number;
  /** It has acknowledged all events up to this sequence. */
  readonly acknowledged: number;
  /** Counts redeliveries too. */
  readonly deliveries: number;
  /** Events that it has not been given yet. */
  readonly pending: number;
  /** Events that are being handled, or wait for a retry. */
  readonly unacknowledged: number;
  /** A client is waiting for a delivery. Always false in memory, where no other process can be one. */
  readonly isPulling: boolean;
}

/** What a stream holds. */
export interface StreamState {
  readonly name: string;
  readonly count: number;
  /** By `StoredEvent.event`. */
  readonly counts: Readonly<Record<string, number>>;
  /** The oldest sequence; `last + 1` in an empty stream. */
  readonly first: number;
  readonly last: number;
  /** The share of its size that is used, from 0 to 1. */
  readonly fill: number;
  readonly consumers: readonly ConsumerState[];
}

/** Durable streams with consumers that acknowledge, as JetStream has them. Each call is tried once, and may throw `NotPermittedError`. */
export interface Streams {
  /** Creates the stream. With `resizes`, one that exists gets this size. */
  ensure(stream: StreamKey, bytesMax: number, resizes: boolean): Promise<void>;
  /** Resolves with its sequence once it is stored. A recent `id` is stored once. Makes room by removing what all consumers have acknowledged, or throws `StreamFullError`. */
  append(
    stream: StreamKey,
    event: string,
    data: Uint8Array,
    id: string,
    failure?: Failure,
    metadata?: string,
  ): Promise<number>;
  /** Resolves once the events up to that sequence are on disk, and retries for a minute. Absent where nobody but the broker syncs. */
  readonly sync?: ((stream: StreamKey, sequence: number) => Promise<void>) | undefined;
  /** A new consumer begins with the oldest event. */
  ensureConsumer(consumer: ConsumerKey, ackWaitMs: number): Promise<void>;
  /** Waits for a delivery. `undefined` when `signal` aborts, or the broker has had none for a while. */
  next(consumer: ConsumerKey, signal: AbortSignal): Promise<Delivery | undefined>;
  /** At most once: a lost one causes a redelivery. */
  acknowledge(consumer: ConsumerKey, delivery: Delivery, how: Acknowledgement): Promise<void>;
  /** The last `count` of the events after that sequence, without consuming them. None where the stream does not exist. */
  read(stream: StreamKey, after: number, count: number): Promise<StoredEvent[]>;
  /** The oldest event after that sequence, without consuming it. */
  peek(stream: StreamKey, after: number): Promise<StoredEvent | undefined>;
  /** Of a cluster's streams, also those that no service declares any more. */
  names(cluster: string): Promise<string[]>;
  /** `undefined` where the stream does not exist. Throws rather than return a part, or a replica's stale copy. */
  state(stream: StreamKey): Promise<StreamState | undefined>;
  deleteEvent(stream: StreamKey, sequence: number): Promise<void>;
  deleteConsumer(consumer: ConsumerKey): Promise<void>;
}

/** Nothing was stored. */
export class StreamFullError extends Error {
  override readonly name = 'StreamFullError';
  constructor(stream: string, slowest: string | undefined) {
    const cause = slowest === undefined ? 'it has no consumer' : `${slowest} has not acknowledged its oldest event`;
    super(`the stream ${stream} is full, and ${cause}; raise its bytesMax`);
  }
}
shareIdentity({ StreamFullError });

/** The same streams, with each call made through `around`. */
export function streamsThrough(
  streams: Streams | undefined,
  around: <T>(call: () => Promise<T>) => Promise<T>,
): Streams | undefined {
  const sync = streams?.sync;
  return (
    streams && {
      ensure: (...args) => around(() => streams.ensure(...args)),
      append: (...args) => around(() => streams.append(...args)),
      sync: sync && ((...args) => around(() => sync(...args))),
      ensureConsumer: (...args) => around(() => streams.ensureConsumer(...args)),
      next: (...args) => around(() => streams.next(...args)),
      acknowledge: (...args) => around(() => streams.acknowledge(...args)),
      read: (...args) => around(() => streams.read(...args)),
      peek: (...args) => around(() => streams.peek(...args)),
      names: (...args) => around(() => streams.names(...args)),
      state: (...args) => around(() => streams.state(...args)),
      deleteEvent: (...args) => around(() => streams.deleteEvent(...args)),
      deleteConsumer: (...args) => around(() => streams.deleteConsumer(...args)),
    }
  );
}
