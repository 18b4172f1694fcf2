import {
  type PlainHandler,
  recentEventsPage,
  StreamConsumer,
  StreamProducer,
  type Subscription,
  shownEvent,
} from '@orrery/bus';
import type { HealthCheck, MetricsPages, ServiceContext } from '@orrery/service';
import { deadLetterStream, eventsOf, type Messages, streamBytesDefault } from './define-messages.ts';
import { declaredStreamsOf, type MessageRoles, streamAccess } from './message-roles.ts';

/** What an `@EventPattern` method gets with `@Ctx()`. */
export interface EventContext {
  /** `NAME.KEY`. */
  readonly pattern: string;
  /** The event's position in its stream, which a redelivery repeats. */
  readonly sequence: number;
  /** 1 for the first delivery. */
  readonly attempt: number;
}

type Handlers = ReadonlyMap<string, Pick<PlainHandler, 'call'>>;

/** Of each stream, for the dashboard. */
const recentEventsMax = 20;

/** Consumes the streams that a service has declared, and reports how that goes. */
export class EventConsumers implements HealthCheck, MetricsPages {
  readonly checkName = 'events';
  private consumers: StreamConsumer[] = [];

  constructor(
    private readonly service: string,
    private readonly roles: MessageRoles,
    private readonly context: ServiceContext,
  ) {}

  /** An event is acknowledged when the handler of its pattern resolves, or if there is none. */
  start(handlers: Handlers): Subscription {
    this.consumers = (this.roles.consumes ?? []).map((messages) => this.consume(messages, handlers));
    return { stop: async () => void (await Promise.all(this.consumers.map((one) => one.stop()))) };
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
        const type = types.get(pattern);
        // A newer producer may emit types that this service does not know.
        if (!type) return;
        await handlers.get(pattern)?.call(type.decode(data), { pattern, sequence, attempt } satisfies EventContext);
      },
      giveUp: ({ event, data }) => deadLetters.append(`${name}.${event}`, data),
    });
  }
}
