import type {
  Bus,
  BusRights,
  Log,
  LogOptions,
  LogPosition,
  MessageHandler,
  RequestHandler,
  RequestOptions,
  ServeOptions,
  StreamHandler,
  StreamRequestOptions,
  SubscribeOptions,
  Subscription,
} from '../bus.ts';
import { LogConsumers } from '../messaging/log-consumers.ts';
import type { Streams } from '../streams/streams.ts';
import { NearFirstLog } from './near-first-log.ts';
import type { ProcessBroker } from './process-broker.ts';

/**
 * The bus of services that share a process while others are elsewhere. Requests that somebody in this process answers do not leave it, and followers of a
 * log need not wait for the broker to send them what a writer in this process has told it. Everything else goes through the broker, where those outside
 * find requests, messages and logs as ever.
 */
export class NearFirstBus implements Bus {
  private readonly near: Bus;
  private readonly nearConsumers = new LogConsumers();
  private readonly closed = new AbortController();

  /** `broker` is shared by all services of the process; `user` and `rights` as in its `connect`. */
  constructor(
    private readonly broker: ProcessBroker,
    private readonly far: Bus,
    user: string,
    rights?: BusRights,
  ) {
    this.near = broker.connect({ user, rights });
  }

  get streams(): Streams | undefined {
    return this.far.streams;
  }

  request(subject: string, data: Uint8Array, options?: RequestOptions): Promise<Uint8Array> {
    return this.answering(subject).request(subject, data, options);
  }

  requestMany(subject: string, data: Uint8Array, options?: StreamRequestOptions): AsyncIterable<Uint8Array> {
    return this.answering(subject).requestMany(subject, data, options);
  }

  serve(subject: string, handler: RequestHandler, options?: ServeOptions): Promise<Subscription> {
    return this.onBoth((bus) => bus.serve(subject, handler, options));
  }

  serveMany(subject: string, handler: StreamHandler, options?: ServeOptions): Promise<Subscription> {
    return this.onBoth((bus) => bus.serveMany(subject, handler, options));
  }

  publish(subject: string, data: Uint8Array): void {
    this.far.publish(subject, data);
  }

  subscribe(subject: string, handler: MessageHandler, options?: SubscribeOptions): Promise<Subscription> {
    return this.far.subscribe(subject, handler, options);
  }

  async log(name: string, options: LogOptions): Promise<Log> {
    const far = await this.far.log(name, options);
    return new NearFirstLog(
      far,
      this.broker.logEnd(name, options),
      this.broker,
      this.closed.signal,
      this.nearConsumers,
    );
  }

  /** A consumer stays at the broker only until it has caught up with the writer in this process. */
  consumedPosition(): LogPosition | undefined {
    return this.far.consumedPosition?.() ?? this.nearConsumers.lowestPosition;
  }

  onReconnect(listener: () => void): () => void {
    return this.far.onReconnect(listener);
  }

  flush(): Promise<void> {
    return this.far.flush();
  }

  async close(): Promise<void> {
    this.closed.abort();
    await this.near.close();
    await this.far.close();
  }

  private answering(subject: string): Bus {
    return this.broker.hasReceiver(subject) ? this.near : this.far;
  }

  /** Nearby only when the broker has taken it: what it refuses is refused everywhere. */
  private async onBoth(serve: (bus: Bus) => Promise<Subscription>): Promise<Subscription> {
    const far = await serve(this.far);
    const near = await serve(this.near);
    return {
      stop: async () => {
        await near.stop();
        await far.stop();
      },
    };
  }
}
