import type { ClientProxy, ReadPacket, WritePacket } from '@nestjs/microservices';
import { packedHeaders, requestSubject, StreamProducer } from '@orrery/bus';
import { DeclarationError } from '@orrery/controller';
import { invariant } from '@orrery/runtime';
import type { OwnNest, ServiceContext } from '@orrery/service';
import { aliasesOf, eventsOf, type Messages, requestsOf, routeOf } from './define-messages.ts';
import { type MessageRoles, streamAccess } from './message-roles.ts';
import { undeclared } from './message-routes.ts';
import { nestClasses, recordOf } from './nest-classes.ts';
import { observableError, promiseError, responsesIn } from './replies.ts';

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
  /** Resolves with the last response. A request is not stored or retried, and times out after `requestTimeoutMs`. An error's `cause` is the object of an `RpcException`. */
  sendAsync<P extends Pattern<M, 'requests'>>(pattern: P, request: RequestPart<M, P, 0>): Promise<RequestPart<M, P, 1>>;
  /** As `emitAsync`, with Nest's Observable. */
  emit<P extends Pattern<M, 'events'>>(
    pattern: P,
    event: Decoded<Entry<M, 'events', P>>,
  ): ReturnType<ClientProxy['emit']>;
  /** As `sendAsync`, with Nest's Observable, which emits every response and fails with the object of an `RpcException`. */
  send<P extends Pattern<M, 'requests'>>(pattern: P, request: RequestPart<M, P, 0>): ReturnType<ClientProxy['send']>;
}

/** A dispatch hook of Nest 12 may add `metadata`, which becomes headers. */
type Packet = ReadPacket & { readonly metadata?: unknown };

export function messageClient({ microservices }: OwnNest, roles: MessageRoles, context: ServiceContext): object {
  const {
    bus,
    subjects: { cluster },
    host,
  } = context;
  const { emits = [], calls = [], requestTimeoutMs: timeoutMs } = roles;
  const nest = nestClasses(roles);
  const [eventFor, requestFor] = [finder(emits, eventsOf(emits), 'emits'), finder(calls, requestsOf(calls), 'calls')];
  const producers = new Map(
    emits.map(({ name, bytesMax }) => [
      name,
      new StreamProducer(...streamAccess(context), { cluster, name }, bytesMax),
    ]),
  );

  async function store(packet: Packet): Promise<number> {
    const [pattern, type] = eventFor(packet.pattern);
    const { data, headers } = recordOf(nest, packet.data);
    const [stream = '', key = ''] = pattern.split('.');
    const producer = producers.get(stream);
    invariant(producer, 'each declaration has a producer');
    return producer.append(key, type.encode(data).finish(), undefined, packedHeaders(headers, packet.metadata));
  }

  function prepare(packet: Packet, signal: AbortSignal | undefined) {
    const [pattern, [request, response]] = requestFor(packet.pattern);
    const { data, headers } = recordOf(nest, packet.data);
    // Even empty metadata tells a responder of release 0.5.0 that this caller reads Nest's errors.
    const options = { signal, timeoutMs, group: pattern, metadata: packedHeaders(headers, packet.metadata) ?? '' };
    return { subject: requestSubject(cluster, pattern), data: request.encode(data).finish(), options, response };
  }

  async function observe(packet: Packet, signal: AbortSignal, respond: (packet: WritePacket) => void): Promise<void> {
    const { subject, data, options, response: type } = prepare(packet, signal);
    const chunks = bus.requestMany(subject, data, { ...options, demandsStream: true });
    for await (const response of responsesIn(type, chunks)) respond({ response });
    respond({ isDisposed: true });
  }

  class BusClient extends microservices.ClientProxy {
    emitAsync(pattern: unknown, data: unknown): Promise<number> {
      return store({ pattern, data });
    }

    async sendAsync(pattern: unknown, message: unknown, signal?: AbortSignal): Promise<unknown> {
      const { subject, data, options, response } = prepare({ pattern, data: message }, signal);
      const reply = bus.request(subject, data, options);
      return response.decode(await reply.catch((error: unknown) => Promise.reject(promiseError(error))));
    }

    /** Nest drops the error of an `emit` that nobody subscribes to. */
    dispatchEvent(packet: Packet): Promise<number> {
      const stored = store(packet);
      stored.catch((error: unknown) => host.logger.error('event not emitted', { pattern: packet.pattern, error }));
      return stored;
    }

    publish(packet: Packet, respond: (packet: WritePacket) => void): () => void {
      const unsubscribed = new AbortController();
      const { signal } = unsubscribed;
      observe(packet, signal, respond).catch((error: unknown) => respond({ err: observableError(error) }));
      return () => unsubscribed.abort();
    }

    /** The connection is the service's. */
    async connect(): Promise<void> {}

    /** Waits for the emits that nobody awaits. */
    async close(): Promise<void> {
      await Promise.all([...producers.values()].map((one) => one.flush()));
    }

    onApplicationShutdown(): Promise<void> {
      return this.close();
    }

    unwrap(): unknown {
      return bus;
    }
  }
  return new BusClient();
}

/** Finds `NAME.KEY` and its entry by a pattern or an alias, or throws `DeclarationError`. */
function finder<T>(declarations: readonly Messages[], known: ReadonlyMap<string, T>, option: keyof MessageRoles) {
  const byAlias = new Map([...aliasesOf(declarations)].map(([pattern, alias]) => [alias, pattern]));
  return (given: unknown): [string, T] => {
    const route = routeOf(given);
    const pattern = byAlias.get(route) ?? route;
    const found = known.get(pattern);
    if (!found) throw new DeclarationError(undeclared(known, given, option));
    return [pattern, found];
  };
}
