import type { Message, PlainHandler, Subscription } from '@orrery/bus';
import { DeclarationError } from '@orrery/controller';
import type { ServiceContext } from '@orrery/service';
import { eventsOf, requestsOf } from './define-messages.ts';
import type { EventConsumers } from './event-consumers.ts';
import { declared } from './message-client.ts';
import { type MessageRoles, requestSubject } from './message-roles.ts';

type Handlers = ReadonlyMap<string, PlainHandler>;

/** Connects a service's `@EventPattern` and `@MessagePattern` methods to the messages that it has declared. */
export class MessageServer {
  constructor(
    private readonly service: string,
    private readonly roles: MessageRoles,
    private readonly context: ServiceContext,
    private readonly consumers: EventConsumers,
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
    served.push(await this.consumers.start(handlers));
    return { stop: async () => void (await Promise.all(served.map((one) => one.stop()))) };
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
}
