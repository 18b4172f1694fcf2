import { type MessageHandler, Transport } from '@nestjs/microservices';
import type { Logger } from '@orrery/runtime';
import type { PlainHandlers } from '../streams/plain-handlers.ts';
import { BUS_TRANSPORT } from './bus-patterns.ts';
import { BusServer } from './bus-server.ts';
import { HandlerGroup } from './handler-group.ts';
import { type PatternMethod, patternMethodsOf } from './pattern-methods.ts';

type Classes = ReadonlyMap<unknown, { readonly metatype: Parameters<typeof patternMethodsOf>[0] | null }>;
type Modules = readonly { readonly controllers: Classes; readonly providers: Classes }[];

/** The only transport of a service's instance. Where the service declares messages, it also takes the place of Nest's NATS transport. */
export class InstanceBusServer extends BusServer {
  private readonly groups = new Map<string, HandlerGroup>();
  private methods = new Map<object, PatternMethod>();
  private streams: readonly string[] = [];
  private isDelegating = false;

  /** Before `listen`: leaves the methods with Nest's own decorators to `serve`. */
  delegate(serve: PlainHandlers): void {
    this.isDelegating = true;
    // Nest then adds the handlers of all transports.
    Object.assign(this, { transportId: undefined });
    this.serveOthers = () => serve(undefined, [...this.groups.values()]);
  }

  /** Before `listen`: learns the handlers' names and transports, and logs those that Nest would skip silently. */
  inspect(modules: Modules, streams: readonly string[], logger: Logger): void {
    const methodsIn = (part: keyof Modules[number]) =>
      modules
        .flatMap((module) => [...module[part].values()])
        .flatMap(({ metatype }) => (metatype ? patternMethodsOf(metatype) : []));
    const warn = ({ name }: PatternMethod, reason: string) =>
      logger.warn('handler is never called', { handler: name, reason });
    this.streams = streams;
    this.methods = new Map(methodsIn('controllers').map((one) => [one.extras, one]));
    for (const one of this.methods.values())
      if (!this.takes(one.transport)) warn(one, 'its decorator names another transport');
    for (const one of methodsIn('providers'))
      if (!this.methods.has(one.extras)) warn(one, 'its class is not among the controllers of a module');
  }

  /** Serves an object's methods without the application's global guards, pipes, interceptors and filters. */
  addUnenhanced(controller: object): void {
    for (const { method, patterns, extras } of patternMethodsOf(controller.constructor))
      for (const pattern of patterns)
        super.addHandler(pattern, async (data) => method.call(controller, data), false, extras);
  }

  override addHandler(pattern: string, handler: MessageHandler, isEvent = false, extras: object = {}): void {
    const { name = 'a handler', transport } = this.methods.get(extras) ?? {};
    if (!this.takes(transport)) return;
    // Users' own extras may have a `kind` too.
    if (!this.isDelegating || (transport === BUS_TRANSPORT && 'kind' in extras)) {
      super.addHandler(pattern, handler, isEvent, extras);
      return;
    }
    const route = String(this.normalizePattern(pattern));
    const key = `${isEvent} ${route}`;
    const group = this.groups.get(key) ?? new HandlerGroup(pattern, isEvent);
    const isOfStream = this.streams.some((stream) => route.startsWith(`${stream}.`));
    group.add(name, handler, transport === Transport.NATS && !isOfStream);
    this.groups.set(key, group);
  }

  private takes(transport: PatternMethod['transport']): boolean {
    return (
      transport === undefined || transport === BUS_TRANSPORT || (this.isDelegating && transport === Transport.NATS)
    );
  }
}
