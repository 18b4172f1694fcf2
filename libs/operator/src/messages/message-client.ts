import type { ClientProxy, ReadPacket, WritePacket } from '@nestjs/microservices';
import { StreamProducer } from '@orrery/bus';
import { DeclarationError } from '@orrery/controller';
import type { OwnNest, ServiceContext } from '@orrery/service';
import { eventsOf, type Messages, requestsOf } from './define-messages.ts';
import { type MessageRoles, requestSubject, streamAccess } from './message-roles.ts';

/** Injects the service's `MessageClient`, which is a `ClientProxy` of its Nest. */
export const CLIENT = Symbol('CLIENT');

type Decoded<Type> = Type extends { decode(input: Uint8Array): infer T } ? T : never;
type Pattern<M extends Messages, Part extends 'events' | 'requests'> = M extends unknown
  ? `${M['name']}.${keyof M[Part] & string}`
  : never;
type Entry<M extends Messages, Part extends 'events' | 'requests', P> = M extends unknown
  ? P extends `${M['name']}.${infer Key}`
    ? M[Part][Key & keyof M[Part]]
    : never
  : never;
type RequestPart<M extends Messages, P, At extends 0 | 1> =
  Entry<M, 'requests', P> extends infer Pair extends readonly unknown[] ? Decoded<Pair[At]> : never;

/** A client that takes only the patterns and messages of `M`, such as `typeof Orders | typeof Prices`. */
export interface MessageClient<M extends Messages> {
  /** Resolves with the event's sequence once it is stored. Retries for a minute while NATS is away. */
  emitAsync<P extends Pattern<M, 'events'>>(pattern: P, event: Decoded<Entry<M, 'events', P>>): Promise<number>;
  /** Resolves with the response. A request is not stored or retried, and times out after five seconds. */
  sendAsync<P extends Pattern<M, 'requests'>>(pattern: P, request: RequestPart<M, P, 0>): Promise<RequestPart<M, P, 1>>;
  /** As `emitAsync`, with Nest's Observable. */
  emit<P extends Pattern<M, 'events'>>(
    pattern: P,
    event: Decoded<Entry<M, 'events', P>>,
  ): ReturnType<ClientProxy['emit']>;
  /** As `sendAsync`, with Nest's Observable. */
  send<P extends Pattern<M, 'requests'>>(pattern: P, request: RequestPart<M, P, 0>): ReturnType<ClientProxy['send']>;
}

export function messageClient(
  { microservices }: OwnNest,
  { emits = [], calls }: MessageRoles,
  context: ServiceContext,
): object {
  const {
    bus,
    subjects: { cluster },
    host,
  } = context;
  const [events, requests] = [eventsOf(emits), requestsOf(calls)];
  const producers = new Map(
    emits.map(({ name, bytesMax }) => [
      name,
      new StreamProducer(...streamAccess(context), { cluster, name }, bytesMax),
    ]),
  );

  class BusClient extends microservices.ClientProxy {
    async emitAsync(pattern: string, event: unknown): Promise<number> {
      const data = declared(events, pattern, 'emits').encode(event).finish();
      const [stream = '', key = ''] = pattern.split('.');
      return declared(producers, stream, 'emits').append(key, data);
    }

    async sendAsync(pattern: string, message: unknown, signal?: AbortSignal): Promise<unknown> {
      const [request, response] = declared(requests, pattern, 'calls');
      return response.decode(
        await bus.request(requestSubject(cluster, pattern), request.encode(message).finish(), { signal }),
      );
    }

    /** Nest drops the error of an `emit` that nobody subscribes to. */
    dispatchEvent({ pattern, data }: ReadPacket): Promise<number> {
      const stored = this.emitAsync(pattern, data);
      stored.catch((error: unknown) => host.logger.error('event not emitted', { pattern, error }));
      return stored;
    }

    publish({ pattern, data }: ReadPacket, respond: (packet: WritePacket) => void): () => void {
      const unsubscribed = new AbortController();
      this.sendAsync(pattern, data, unsubscribed.signal).then(
        (response) => respond({ response, isDisposed: true }),
        (err: unknown) => respond({ err }),
      );
      return () => unsubscribed.abort();
    }

    /** The connection is the service's. */
    async connect(): Promise<void> {}

    close(): void {}

    unwrap(): unknown {
      return bus;
    }
  }
  return new BusClient();
}

/** Throws `DeclarationError` with the patterns that `option` has. */
export function declared<T>(known: ReadonlyMap<string, T>, pattern: string, option: keyof MessageRoles): T {
  const found = known.get(pattern);
  if (found) return found;
  throw new DeclarationError(
    `the option ${option} has no pattern ${JSON.stringify(pattern)}; it has ${[...known.keys()].join(', ') || 'none'}`,
  );
}
