import { type CustomTransportStrategy, type MessageHandler, Server } from '@nestjs/microservices';
import { lastValueFrom, type Observable } from 'rxjs';
import type { Bus, Message, Subscription } from '../bus.ts';
import { type Subjects, subjectToken } from '../subjects.ts';
import { BUS_TRANSPORT, type BusContext, type BusPatternOptions } from './bus-patterns.ts';

interface Served {
  readonly queue: string | undefined;
  readonly subscription: Promise<Subscription>;
}

type BusHandler = MessageHandler<Uint8Array, BusContext, unknown>;

/**
 * Connects a Nest application's controllers to a bus: `app.connectMicroservice({ strategy: new BusServer(bus, subjects) })`. Use it with
 * `BusErrorFilter`, or Nest turns what handlers throw into "Internal server error". Does not close the bus.
 */
export class BusServer extends Server implements CustomTransportStrategy {
  private served: readonly Served[] = [];
  private isClosed = false;
  private isListening = false;
  private hasLeftQueues = false;
  /** Set before `listen`: serves the methods that a subclass has kept for itself. */
  protected serveOthers: (() => Promise<Subscription>) | undefined;

  /** `names`: what `{name}` in the subjects of handlers stands for. */
  constructor(
    private readonly bus: Bus,
    private readonly subjects: Subjects,
    private readonly names: Readonly<Record<string, string>> = {},
  ) {
    super();
    this.transportId = BUS_TRANSPORT;
  }

  /** Nest adds all handlers before it starts the application. */
  override addHandler(pattern: string, handler: BusHandler, isEvent?: boolean, options: BusPatternOptions = {}): void {
    super.addHandler(pattern, handler, isEvent, options);
    if (options.whileStarting) this.serve(pattern, handler);
  }

  /** Calls back when all subjects are served. */
  listen(callback: (error?: unknown) => void): void {
    this.serveAll().then(
      () => callback(),
      (error: unknown) => callback(error),
    );
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await this.end(() => true);
  }

  /** Leaves to others what they answer as well, as an instance does that cannot work; what only it is asked it still answers. */
  leaveQueues(): Promise<void> {
    this.hasLeftQueues = true;
    return this.end(({ queue }) => queue !== undefined);
  }

  /** Undoes `leaveQueues`. */
  rejoinQueues(): void {
    if (!this.hasLeftQueues) return;
    this.hasLeftQueues = false;
    for (const [pattern, handler] of this.messageHandlers) {
      const { queue, whileStarting } = handler.extras ?? {};
      if (queue !== undefined && (this.isListening || whileStarting)) this.serve(pattern, handler);
    }
  }

  /** The bus reports its own state to the log; there are no events here. */
  on(): void {}

  unwrap<T>(): T {
    return this.bus as T;
  }

  private async serveAll(): Promise<void> {
    this.isListening = true;
    for (const [pattern, handler] of this.messageHandlers)
      if (!handler.extras?.whileStarting) this.serve(pattern, handler);
    if (this.serveOthers)
      this.served = [...this.served, { queue: undefined, subscription: this.unlessClosed(this.serveOthers()) }];
    await Promise.all(this.served.map(({ subscription }) => subscription));
  }

  private async end(isMeant: (served: Served) => boolean): Promise<void> {
    const ended = this.served.filter(isMeant);
    this.served = this.served.filter((served) => !ended.includes(served));
    for (const subscription of await Promise.allSettled(ended.map((served) => served.subscription))) {
      if (subscription.status === 'fulfilled') await subscription.value.stop();
    }
  }

  private serve(pattern: string, handler: BusHandler): void {
    if (this.hasLeftQueues && handler.extras?.queue !== undefined) return;
    const subscription = this.unlessClosed(this.subscribe(this.subjectOf(pattern), handler));
    // `listen` tells.
    subscription.catch(() => undefined);
    this.served = [...this.served, { queue: handler.extras?.queue, subscription }];
  }

  /** An application may be closed while it starts. */
  private async unlessClosed(subscribing: Promise<Subscription>): Promise<Subscription> {
    const subscription = await subscribing;
    if (this.isClosed) await subscription.stop();
    return subscription;
  }

  private subjectOf(pattern: string): string {
    const subject = pattern.replace(/\{(\w+)\}/g, (placeholder, name: string) => {
      const value = this.names[name];
      return value === undefined ? placeholder : subjectToken(value);
    });
    return `${this.subjects.cluster}.${subject}`;
  }

  private subscribe(subject: string, handler: BusHandler): Promise<Subscription> {
    const options: BusPatternOptions = handler.extras ?? {};
    switch (handler.extras?.kind) {
      case 'stream':
        return this.bus.serveMany(subject, (message, signal) => this.stream(handler, message, signal), options);
      case 'subscribe':
        return this.bus.subscribe(subject, (message) => this.notify(handler, message), options);
      default:
        return this.bus.serve(subject, (message) => this.answer(handler, message), options);
    }
  }

  private async answer(handler: BusHandler, message: Message): Promise<Uint8Array> {
    const result = await lastOf(this.transformToObservable(await handler(message.data, this.contextOf(message))));
    if (result instanceof Uint8Array) return result;
    throw new TypeError(`the handler of ${message.subject} returned no bytes`);
  }

  private async *stream(handler: BusHandler, message: Message, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const returned: unknown = await handler(message.data, { ...this.contextOf(message), signal });
    // Interceptors and filters return Observables.
    const result = isChunks(returned) ? returned : await lastOf(this.transformToObservable(returned));
    if (!isChunks(result)) throw new TypeError(`the handler of ${message.subject} returned no stream`);
    yield* result;
  }

  private async notify(handler: BusHandler, message: Message): Promise<void> {
    await lastOf(this.transformToObservable(await handler(message.data, this.contextOf(message))));
  }

  private contextOf(message: Message): BusContext {
    return { subject: message.subject, subjects: this.subjects };
  }
}

function lastOf(observable: Observable<unknown>): Promise<unknown> {
  return lastValueFrom(observable, { defaultValue: undefined });
}

function isChunks(result: unknown): result is AsyncIterable<Uint8Array> {
  return typeof result === 'object' && result !== null && Symbol.asyncIterator in result;
}
