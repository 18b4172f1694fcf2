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

export interface StoredEvent {
  /** The subject's tokens after the stream's name. */
  readonly event: string;
  readonly data: Uint8Array;
  /** Its position in the stream, from 1. */
  readonly sequence: number;
}

export interface Delivery extends StoredEvent {
  /** 1 for the first delivery to this consumer. */
  readonly attempt: number;
  /** The broker's name for this delivery. */
  readonly receipt: string;
}

/** `working` starts the ack wait again. A number asks for a redelivery after so many milliseconds. */
export type Acknowledgement = 'done' | 'working' | number;

/** Durable streams with consumers that acknowledge, as JetStream has them. Each call is tried once, and may throw `NotPermittedError`. */
export interface Streams {
  /** Creates the stream. With `resizes`, one that exists gets this size. */
  ensure(stream: StreamKey, bytesMax: number, resizes: boolean): Promise<void>;
  /** Resolves with its sequence once it is stored. A recent `id` is stored once. Makes room by removing what all consumers have acknowledged, or throws `StreamFullError`. */
  append(stream: StreamKey, event: string, data: Uint8Array, id: string): Promise<number>;
  /** A new consumer begins with the oldest event. */
  ensureConsumer(consumer: ConsumerKey, ackWaitMs: number): Promise<void>;
  /** Waits for a delivery. `undefined` when `signal` aborts, or the broker has had none for a while. */
  next(consumer: ConsumerKey, signal: AbortSignal): Promise<Delivery | undefined>;
  /** At most once: a lost one causes a redelivery. */
  acknowledge(consumer: ConsumerKey, delivery: Delivery, how: Acknowledgement): Promise<void>;
  /** The last `count` of the events after that sequence, without consuming them. None where the stream does not exist. */
  read(stream: StreamKey, after: number, count: number): Promise<StoredEvent[]>;
}

/** Deliveries to one consumer that may be unacknowledged. */
export const unacknowledgedMax = 1_000;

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
  return (
    streams && {
      ensure: (...args) => around(() => streams.ensure(...args)),
      append: (...args) => around(() => streams.append(...args)),
      ensureConsumer: (...args) => around(() => streams.ensureConsumer(...args)),
      next: (...args) => around(() => streams.next(...args)),
      acknowledge: (...args) => around(() => streams.acknowledge(...args)),
      read: (...args) => around(() => streams.read(...args)),
    }
  );
}
