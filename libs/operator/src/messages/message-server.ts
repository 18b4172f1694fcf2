import {
  type Message,
  type PlainHandler,
  recentEventsPage,
  StreamConsumer,
  StreamProducer,
  type Subscription,
  shownEvent,
} from '@orrery/bus';
import { DeclarationError } from '@orrery/controller';
import type { HealthCheck, MetricsPages, ServiceContext } from '@orrery/service';
import { deadLetterStream, eventsOf, type Messages, requestsOf, streamBytesDefault } from './define-messages.ts';
import { declared } from './message-client.ts';
import { declaredStreamsOf, type MessageRoles, requestSubject, streamAccess } from './message-roles.ts';

/** What an `@EventPattern` method gets with `@Ctx()`. */
export interface EventContext {
  /** `NAME.KEY`. */
  readonly pattern: string;
  /** The event's position in its stream, which a redelivery repeats. */
  readonly sequence: number;
  /** 1 for the first delivery. */
  readonly attempt: number;
}

type Handlers = ReadonlyMap<string, PlainHandler>;

/** Of each stream, for the dashboard. */
const recentEventsMax = 20;

/** Connects a service's `@EventPattern` and `@MessagePattern` methods to the messages that it has declared. */
export class MessageServer implements HealthCheck, MetricsPages {
  readonly checkName = 'events';
  private consumers: StreamConsumer[] = [];

  constructor(
    private readonly service: string,
    private readonly roles: MessageRoles,
    private readonly context: ServiceContext,
  ) {}

  async serve(handlers: Handlers): Promise<Subscription> {
    this.check(handlers);
    const { bus, subjects } = this.context;
    const served: Subscription[] = [];
    for (const [pattern, [request, response]] of requestsOf(this.roles.answers)) {
      const handler = handlers.get(pattern);
      if (!handler) continue;
      const respond = async ({ subject, data }: Message) =>
        response.encode(await handler.call(request.decode(data), { subject, subjects })).finish();
      served.push(await bus.serve(requestSubject(subjects.cluster, pattern), respond, { queue: this.service }));
    }
    this.consumers = (this.roles.consumes ?? []).map((messages) => this.consume(messages, handlers));
    return { stop: async () => void (await Promise.all([...served, ...this.consumers].map((one) => one.stop()))) };
  }

  health(): string | undefined {
    return this.consumers.find(({ problem }) => problem)?.problem;
  }

  async readMetricsPage(path: string): Promise<string | undefined> {
    if (path !== recentEventsPage) return undefined;
    const [streams] = streamAccess(this.context);
    const reads = declaredStreamsOf(this.service, this.roles).map(async (stream) => {
      const stored = await streams.read(
        { cluster: this.context.subjects.cluster, name: stream.name },
        0,
        recentEventsMax,
      );
      return stored.map((one) => shownEvent(stream, one));
    });
    return JSON.stringify((await Promise.all(reads)).flat());
  }

  /** A misspelled pattern or a forgotten controller would have events acknowledged unseen. */
  private check(handlers: Handlers): void {
    const { consumes = [], answers } = this.roles;
    for (const [pattern, { isEvent }] of handlers) {
      if (isEvent) declared(eventsOf(consumes), pattern, 'consumes');
      else declared(requestsOf(answers), pattern, 'answers');
    }
    const unhandled = consumes.find((one) => ![...eventsOf([one]).keys()].some((pattern) => handlers.has(pattern)));
    if (unhandled)
      throw new DeclarationError(
        `${this.service} consumes ${unhandled.name}, but no controller has an @EventPattern for it`,
      );
  }

  private consume(messages: Messages, handlers: Handlers): StreamConsumer {
    const { name, bytesMax } = messages;
    const [access, types, { cluster }] = [streamAccess(this.context), eventsOf([messages]), this.context.subjects];
    const deadLetters = new StreamProducer(
      ...access,
      { cluster, name: deadLetterStream(this.service) },
      streamBytesDefault,
    );
    return new StreamConsumer(...access, {
      ...this.roles.delivery,
      key: { cluster, name, consumer: this.service },
      bytesMax,
      handle: async ({ event, data, sequence, attempt }) => {
        const pattern = `${name}.${event}`;
        const type = declared(types, pattern, 'consumes');
        await handlers.get(pattern)?.call(type.decode(data), { pattern, sequence, attempt } satisfies EventContext);
      },
      giveUp: ({ event, data }) => deadLetters.append(`${name}.${event}`, data),
    });
  }
}
