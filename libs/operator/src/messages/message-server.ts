import { type Message, type PatternHandler, requestSubject, type Subscription } from '@orrery/bus';
import type { ServiceContext } from '@orrery/service';
import { type MessageType, requestsOf } from './define-messages.ts';
import type { EventConsumers } from './event-consumers.ts';
import type { MessageRoles } from './message-roles.ts';
import { matches, messageRoutes, type Route } from './message-routes.ts';
import { type NestClasses, natsContext, nestClasses, recordOf } from './nest-classes.ts';
import { chunkOf, readableError, responderError } from './replies.ts';
import { ReplyQueue } from './reply-queue.ts';

/** How long a stopping service waits for its requests, as Nest does: an Observable may never complete. */
const gracePeriodMs = 10_000;

interface Endpoint {
  readonly request: MessageType;
  readonly response: MessageType;
  readonly responder: Route;
  readonly listeners: readonly Route[];
}

/** Connects a service's `@EventPattern` and `@MessagePattern` methods to the messages that it has declared. */
export class MessageServer {
  private readonly nest: NestClasses;
  private readonly running = new Set<ReplyQueue>();

  constructor(
    private readonly service: string,
    private readonly roles: MessageRoles,
    private readonly context: ServiceContext,
    private readonly consumers: EventConsumers,
  ) {
    this.nest = nestClasses(roles);
  }

  async serve(handlers: readonly PatternHandler[]): Promise<Subscription> {
    const { bus, subjects, host } = this.context;
    const { events, requests, unused } = messageRoutes(this.service, this.roles, handlers);
    for (const fields of unused) host.logger.warn('handler is never called', fields);
    const served: Subscription[] = [];
    for (const [pattern, [request, response]] of requestsOf(this.roles.answers)) {
      const [responder, ...listeners] = requests.get(pattern) ?? [];
      if (!responder) continue;
      const respond = (message: Message, signal: AbortSignal) =>
        this.respond({ request, response, responder, listeners }, message, signal);
      const options = { queue: this.service, streamsOnDemand: true, isWell: () => true };
      served.push(await bus.serveMany(requestSubject(subjects.cluster, pattern), respond, options));
    }
    const calls = [...events].map(([pattern, routes]) => [pattern, this.notify.bind(this, routes)] as const);
    const nameFor = (pattern: string) => handlers.find((one) => one.isEvent && matches(one, pattern))?.name;
    served.push(await this.consumers.start({ calls: new Map(calls), nameFor }));
    return { stop: () => this.stop(served) };
  }

  private async stop(served: readonly Subscription[]): Promise<void> {
    const { host } = this.context;
    const grace = (host.real ?? host).timers.after(gracePeriodMs, () => {
      for (const queue of this.running) queue.end({ error: new Error(`${this.service} has stopped`) });
    });
    await Promise.all(served.map((one) => one.stop())).finally(() => grace.cancel());
  }

  /** Waits for all handlers, and rejects if one has failed. */
  private async notify(routes: readonly Route[], decode: () => unknown, fields: object, metadata?: string) {
    const runs = routes.map(({ handler, subject }) =>
      handler.run(decode(), natsContext(this.nest, subject, metadata, fields)),
    );
    const failure = (await Promise.all(runs)).find(Boolean);
    if (failure) throw readableError(this.nest, failure.error);
  }

  /** As on Nest, a handler runs on when its caller has gone. */
  private async *respond(endpoint: Endpoint, message: Message, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const queue = new ReplyQueue();
    this.running.add(queue);
    signal.addEventListener('abort', () => queue.end());
    this.fill(queue, endpoint, message).then(
      () => queue.end(),
      (error: unknown) => queue.end({ error }),
    );
    try {
      yield* queue.read();
    } finally {
      queue.end();
      this.running.delete(queue);
    }
  }

  /** A caller that demands no stream gets the last value. */
  private async fill(queue: ReplyQueue, endpoint: Endpoint, message: Message): Promise<void> {
    const { request, response, responder, listeners } = endpoint;
    const { subject, data, metadata, demandsStream } = message;
    const { subjects, host } = this.context;
    const decode = () => request.decode(data);
    this.notify(listeners, decode, { subject, subjects }, metadata).catch((error: unknown) =>
      host.logger.warn('event handler failed', { subject, error }),
    );
    let last: { readonly data: unknown } | undefined;
    const context = natsContext(this.nest, responder.subject, metadata, { subject, subjects });
    const failure = await responder.handler.run(decode(), context, (value) => {
      last = recordOf(this.nest, value);
      if (demandsStream) queue.push(() => chunkOf(response, last?.data));
    });
    const { masksErrors = true } = this.roles;
    if (failure) throw responderError(this.nest, failure, masksErrors);
    if (!demandsStream) queue.push(() => response.encode(last?.data).finish());
    else if (!last) queue.push(() => chunkOf(response, undefined));
  }
}
