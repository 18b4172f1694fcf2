import { type errors, headers, type Msg, type NatsConnection, type Subscription } from '@nats-io/nats-core';
import { Backoff, type Clock, type Logger, type Milliseconds, type Random, type Timers } from '@orrery/runtime';
import { BusClosedError } from '../bus-errors.ts';
import { ERROR_HEADER } from '../messaging/reply-headers.ts';
import type { RefusalListener, Wire, WireHeaders, WireMessage, WireSubscription } from '../messaging/wire.ts';
import { HEADER_BYTES_MAX } from '../payload-limit.ts';
import { isWithinSkew, PROTOCOL_VERSION, VersionSkewError } from '../protocol-version.ts';
import { isRefusal } from './nats-dial.ts';
import { VERSION_HEADER } from './nats-log-conventions.ts';

const NO_HEADERS: WireHeaders = {};
/** Made once: most messages have no other header. */
const VERSION_ONLY = natsHeaders(NO_HEADERS);
const NO_RESPONDERS = 503;
/** How long closing waits for the broker to take the last messages. Where the network is gone, no answer and no error comes. */
const LAST_FLUSH_MAX: Milliseconds = 2_000;

/** Between moves to another server that do not help, as when the log's writer is down everywhere. */
const MOVE_BACKOFF = { initialMs: 4_000, maxMs: 30_000 };

interface WireHost {
  readonly timers: Pick<Timers, 'soon' | 'after'>;
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly random: Random;
  readonly logger: Logger;
}

interface OutgoingMessage {
  readonly subject: string;
  readonly data: Uint8Array;
  readonly reply: string | undefined;
  readonly headers: WireHeaders | undefined;
}

/** One connection to a NATS server. */
export class NatsWire implements Wire {
  /** The broker has refused the credentials, and has not accepted them since. */
  isRejected = false;
  private readonly refusalListeners = new Set<RefusalListener>();
  private readonly reconnectListeners = new Set<() => void>();
  private isConnected = true;
  /** Sent in this turn of the event loop; who sends waits for answers, and so bounds it. */
  private outgoing: OutgoingMessage[] = [];
  private reconnects = 0;
  /** Of the last message that was refused: a sender repeats itself. */
  private refusedVersion: string | undefined;
  /** As the broker said last: without a connection it says nothing. */
  private messageBytesMax: number;
  private lastVersion: string;
  private wasClustered: boolean;
  private readonly timers: WireHost['timers'];
  private readonly logger: Logger;
  private readonly moveBackoff: Backoff;
  private nextMoveAt: Milliseconds = Number.NEGATIVE_INFINITY;

  constructor(
    readonly connection: NatsConnection,
    readonly inbox: string,
    private readonly host: WireHost,
  ) {
    this.timers = host.timers;
    this.logger = host.logger;
    this.moveBackoff = new Backoff(MOVE_BACKOFF, host.random);
    this.messageBytesMax = connection.info?.max_payload ?? 0;
    this.lastVersion = connection.info?.version ?? '';
    this.wasClustered = Boolean(connection.info?.cluster);
    void this.watchStatus();
  }

  /** The broker is several servers. A reconnect can change that, when a cluster gains or loses hosts. */
  get isClustered(): boolean {
    if (this.connection.info) this.wasClustered = Boolean(this.connection.info.cluster);
    return this.wasClustered;
  }

  /** Of the server that it is connected to. */
  get serverVersion(): string {
    this.lastVersion = this.connection.info?.version ?? this.lastVersion;
    return this.lastVersion;
  }

  get payloadBytesMax(): number {
    // An account's own limit comes after the handshake.
    this.messageBytesMax = this.connection.info?.max_payload ?? this.messageBytesMax;
    return this.messageBytesMax - HEADER_BYTES_MAX;
  }

  /** How often the connection has been made anew. */
  get reconnectCount(): number {
    return this.reconnects;
  }

  /** Connects to the next server of several: ours responds to pings, but may be cut off from the others. */
  moveOn(): void {
    const now = this.host.clock.monotonic();
    if (!this.isClustered || !this.isConnected || this.connection.isClosed() || now < this.nextMoveAt) return;
    if (now - this.nextMoveAt > MOVE_BACKOFF.maxMs) this.moveBackoff.reset();
    this.nextMoveAt = now + this.moveBackoff.next();
    this.logger.warn('moving to another broker', { server: this.connection.getServer() });
    this.connection.reconnect().catch((error: unknown) => this.logger.warn('broker error', { error }));
  }

  send(subject: string, data: Uint8Array, reply?: string, headers?: WireHeaders): void {
    this.outgoing.push({ subject, data, reply, headers });
    if (this.outgoing.length === 1) this.timers.soon(() => this.sendAll());
  }

  /** All at once, so that they share a packet. */
  private sendAll(): void {
    const { outgoing, connection } = this;
    this.outgoing = [];
    if (!this.isConnected || connection.isClosed()) return;
    for (const { subject, data, reply, headers } of outgoing) {
      connection.publish(subject, data, { reply, headers: headers ? natsHeaders(headers) : VERSION_ONLY });
    }
  }

  receive(subject: string, queue: string | undefined, receiver: (message: WireMessage) => void): WireSubscription {
    const subscription = this.connection.subscribe(subject, {
      queue,
      callback: (error, message) => {
        if (error) this.refuse(subject);
        else this.deliver(wireMessage(message), receiver);
      },
    });
    return { stop: () => this.unsubscribe(subscription) };
  }

  /** A message of a version too far away is never read. Its sender, or the requester that waits for it, gets an error instead. */
  private deliver(message: WireMessage, receiver: (message: WireMessage) => void): void {
    const version = message.headers[VERSION_HEADER];
    if (isWithinSkew(version)) {
      receiver(message);
      return;
    }
    const error = new VersionSkewError(`a message on ${message.subject}`, version ?? '');
    if (version !== this.refusedVersion) this.logger.error('message refused', { error });
    this.refusedVersion = version;
    const [data, headers] = [Buffer.from(error.message), { [ERROR_HEADER]: error.name }];
    if (message.subject.startsWith(`${this.inbox}.r.`)) receiver({ ...message, data, headers });
    else if (message.reply !== undefined) this.send(message.reply, data, undefined, headers);
  }

  onRefusal(listener: RefusalListener): void {
    this.refusalListeners.add(listener);
  }

  onReconnect(listener: () => void): () => void {
    this.reconnectListeners.add(listener);
    return () => this.reconnectListeners.delete(listener);
  }

  /** Like `unsubscribe` of the subscription; nothing happens where the connection is closed. */
  unsubscribe(subscription: Subscription): void {
    if (!this.connection.isClosed()) subscription.unsubscribe();
  }

  async flush(): Promise<void> {
    this.sendAll();
    try {
      await this.connection.flush();
    } catch (error) {
      if (this.connection.isClosed()) throw new BusClosedError();
      // Not connected: subscriptions come into force with the next connection, messages are lost.
      this.logger.debug('flush without a connection', { error });
    }
  }

  async close(): Promise<void> {
    if (this.isConnected && !this.connection.isClosed()) await this.flushAtLast();
    await this.connection.close();
  }

  private async flushAtLast(): Promise<void> {
    const late = Promise.withResolvers<void>();
    const timer = this.timers.after(LAST_FLUSH_MAX, () => late.resolve());
    try {
      await Promise.race([this.flush(), late.promise]);
    } finally {
      timer.cancel();
    }
  }

  private async watchStatus(): Promise<void> {
    for await (const status of this.connection.status()) {
      switch (status.type) {
        case 'disconnect':
          this.isConnected = false;
          this.logger.warn('broker lost', { server: status.server });
          break;
        case 'reconnect':
          this.isConnected = true;
          this.isRejected = false;
          this.reconnects += 1;
          this.logger.info('broker found again', { server: status.server });
          for (const listener of this.reconnectListeners) listener();
          break;
        case 'error':
          this.noteError(status.error);
          break;
        default:
      }
    }
  }

  private refuse(subject: string): void {
    for (const listener of this.refusalListeners) listener(subject);
  }

  private noteError(error: Error): void {
    if (isPermissionViolation(error)) {
      this.logger.warn('broker refused', { subject: error.subject, operation: error.operation });
      this.refuse(error.subject);
    } else {
      this.isRejected ||= isRefusal(error);
      this.logger.warn('broker error', { error });
    }
  }
}

/** By its name, as in `dial`. */
function isPermissionViolation(error: Error): error is InstanceType<typeof errors.PermissionViolationError> {
  return error.name === 'PermissionViolationError';
}

function natsHeaders(wireHeaders: WireHeaders): ReturnType<typeof headers> {
  const made = headers();
  made.set(VERSION_HEADER, String(PROTOCOL_VERSION));
  for (const [name, value] of Object.entries(wireHeaders)) made.set(name, value);
  return made;
}

function wireMessage(message: Msg): WireMessage {
  const { subject, data, reply, headers: received } = message;
  if (received === undefined) {
    return { subject, data, reply: reply || undefined, headers: NO_HEADERS, isNoResponders: false };
  }
  const found: Record<string, string> = {};
  for (const name of received.keys()) found[name] = received.get(name);
  const isNoResponders = received.code === NO_RESPONDERS && data.length === 0;
  return { subject, data, reply: reply || undefined, headers: found, isNoResponders };
}
