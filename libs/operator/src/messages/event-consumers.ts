import {
  deadLetterStream,
  failureText,
  handlersPage,
  type Message,
  recentEventsPage,
  replaySubject,
  StreamConsumer,
  StreamProducer,
  type Subscription,
  shownEvent,
  UndeliverableError,
} from '@orrery/bus';
import type { HealthCheck, MetricsPages, ServiceContext } from '@orrery/service';
import { eventsOf, type Messages, streamBytesDefault } from './define-messages.ts';
import { declaredStreamsOf, type MessageRoles, streamAccess } from './message-roles.ts';

/** What an `@EventPattern` method gets with `@Ctx()`, which is also a `NatsContext`. */
export interface EventContext {
  /** `NAME.KEY`. */
  readonly pattern: string;
  /** The event's position in its stream, which a redelivery repeats. */
  readonly sequence: number;
  /** 1 for the first delivery. */
  readonly attempt: number;
}

interface Handlers {
  /** By declared pattern. Each handler decodes its own copy of the event. */
  readonly calls: ReadonlyMap<
    string,
    (decode: () => unknown, context: EventContext, metadata?: string) => Promise<void>
  >;
  /** Of a handler that matches the pattern, declared or not. */
  nameFor(pattern: string): string | undefined;
}

/** Of each stream, for the dashboard. */
const recentEventsMax = 20;

/** Consumes the streams that a service has declared, and reports how that goes. */
export class EventConsumers implements HealthCheck, MetricsPages {
  readonly checkName = 'events';
  /** By stream. */
  private readonly consumers = new Map<string, StreamConsumer>();

  constructor(
    private readonly service: string,
    private readonly roles: MessageRoles,
    private readonly context: ServiceContext,
  ) {}

  /** An event is acknowledged when the handler of its pattern resolves, or if there is none. */
  async start(handlers: Handlers): Promise<Subscription> {
    const {
      service,
      consumers,
      context: { bus, subjects },
      roles: { consumes = [] },
    } = this;
    const respond = async ({ data }: Message) => {
      const replayed = this.replay(Number(Buffer.from(data).toString()), handlers);
      return Buffer.from(await replayed.then(() => '', failureText));
    };
    const served =
      consumes.length > 0 ? [await bus.serve(replaySubject(subjects, service), respond, { queue: service })] : [];
    for (const [name, declarations] of Map.groupBy(consumes, ({ name }) => name))
      consumers.set(name, this.consume(name, declarations, handlers));
    return { stop: async () => void (await Promise.all([...served, ...consumers.values()].map((one) => one.stop()))) };
  }

  health(): string | undefined {
    return [...this.consumers.values()].find(({ problem }) => problem)?.problem;
  }

  async readMetricsPage(path: string): Promise<string | undefined> {
    if (path === handlersPage) {
      const activities = (this.roles.consumes ?? []).map(({ name }) => [
        name,
        this.consumers.get(name)?.activity ?? {},
      ]);
      return JSON.stringify(Object.fromEntries(activities));
    }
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

  /** Rejects unless a handler has taken the dead letter, since the caller then deletes it. */
  private async replay(sequence: number, handlers: Handlers): Promise<void> {
    const [streams] = streamAccess(this.context);
    const key = { cluster: this.context.subjects.cluster, name: deadLetterStream(this.service) };
    const letter = await streams.peek(key, sequence - 1);
    if (letter?.sequence !== sequence) throw new Error('it has been replayed already');
    const [stream = '', ...event] = letter.event.split('.');
    const consumer = this.consumers.get(stream);
    if (!consumer || !handlers.calls.has(letter.event)) throw new Error(`${this.service} has no handler for it`);
    // Without its original sequence, it gets one that no other event has, so that it is not taken for a repeat.
    await consumer.replay({ ...letter, event: event.join('.'), sequence: letter.failure?.sequence ?? -sequence });
  }

  private consume(name: string, declarations: readonly Messages[], handlers: Handlers): StreamConsumer {
    const bytesMax = Math.max(...declarations.map((one) => one.bytesMax));
    const [access, types, { cluster }] = [streamAccess(this.context), eventsOf(declarations), this.context.subjects];
    const deadLetters = new StreamProducer(
      ...access,
      { cluster, name: deadLetterStream(this.service) },
      streamBytesDefault,
    );
    return new StreamConsumer(...access, {
      ...this.roles.delivery,
      key: { cluster, name, consumer: this.service },
      bytesMax,
      handle: async ({ event, data, sequence, attempt, metadata }) => {
        const pattern = `${name}.${event}`;
        const type = types.get(pattern);
        if (type)
          return handlers.calls.get(pattern)?.(() => type.decode(data), { pattern, sequence, attempt }, metadata);
        // A newer producer may emit types that this service does not know. Only a wildcard wants them.
        const wildcard = handlers.nameFor(pattern);
        if (wildcard) throw new UndeliverableError(`${wildcard} matches ${pattern}, which the option consumes lacks`);
      },
      giveUp: ({ event, data, metadata }, failure) => deadLetters.append(`${name}.${event}`, data, failure, metadata),
    });
  }
}
