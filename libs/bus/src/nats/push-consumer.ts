import type { Msg, Subscription } from '@nats-io/nats-core';
import type { Milliseconds, Timer } from '@orrery/runtime';
import type { LogPosition } from '../bus.ts';
import type { ConsumerInfo } from './jet-stream-api.ts';
import type { NatsLogParts } from './nats-log-parts.ts';

const HEARTBEAT_MS = 5_000;
/** Among several servers only silence tells that the one with our consumer has died. */
const CLUSTERED_HEARTBEAT_MS = 1_000;
/** After so many heartbeat intervals without a message the consumer counts as lost. */
const SILENT_INTERVALS_MAX = 3;
const NANOSECONDS = 1_000_000;
const CONTROL_MESSAGE = 100;

/** What happens to a consumer. Nothing is reported after `close`. */
export interface ConsumerListener {
  /** The broker has created it. It starts at the oldest entry where the requested one is gone, and may start after the newest where that is still to come. */
  started(startsAfter: LogPosition, pendingCount: number): void;
  received(message: Msg, position: LogPosition, pendingCount: number): void;
  /** A heartbeat says that everything up to `position` was sent or does not match. */
  drained(position: LogPosition): void;
  /** There is no stream yet, or the consumer is silent or has lost a message. It is closed. */
  lost(): void;
  /** A request or the subscription has failed. The consumer is closed. */
  failed(error: unknown): void;
}

type State =
  | { readonly kind: 'finding-stream' }
  /** Entries may overtake the response, which tells whether they are the right ones. */
  | { readonly kind: 'creating'; readonly stream: string; readonly early: Msg[] }
  | { readonly kind: 'consuming'; readonly stream: string; deliveredCount: number; pendingCount: number }
  | { readonly kind: 'closed' };

/** One ephemeral JetStream push consumer, from its creation to its deletion. */
export class PushConsumer {
  private state: State = { kind: 'finding-stream' };
  private readonly name: string;
  private readonly heartbeatMs: Milliseconds;
  private subscription: Subscription | undefined;
  private heartbeats: Timer | undefined;
  private silentIntervals = 0;

  constructor(
    private readonly parts: NatsLogParts,
    private readonly filter: string,
    private readonly after: LogPosition,
    private readonly listener: ConsumerListener,
  ) {
    this.name = parts.ids.suffix(16);
    this.heartbeatMs = parts.wire.isClustered ? CLUSTERED_HEARTBEAT_MS : HEARTBEAT_MS;
  }

  get stream(): string | undefined {
    return 'stream' in this.state ? this.state.stream : undefined;
  }

  get isConsuming(): boolean {
    return this.state.kind === 'consuming';
  }

  /** The broker has nothing more than what it has sent. */
  get isDrained(): boolean {
    return this.state.kind === 'consuming' && this.state.pendingCount === 0;
  }

  start(findStream: () => Promise<string | undefined>): void {
    this.create(findStream).catch((error: unknown) => this.end(() => this.listener.failed(error)));
  }

  /** Also deletes it on the broker. May be called twice. */
  close(): void {
    const { state, subscription } = this;
    this.state = { kind: 'closed' };
    this.heartbeats?.cancel();
    if (subscription) this.parts.wire.unsubscribe(subscription);
    this.subscription = undefined;
    if (state.kind === 'consuming') this.parts.jetStream.abandonConsumer(state.stream, this.name);
  }

  private async create(findStream: () => Promise<string | undefined>): Promise<void> {
    const { wire, jetStream } = this.parts;
    const stream = await findStream();
    if (this.state.kind === 'closed') return;
    if (stream === undefined) return this.end(() => this.listener.lost());
    const creating: State = { kind: 'creating', stream, early: [] };
    this.state = creating;
    const deliverSubject = `${wire.inbox}.l.${this.name}`;
    this.subscription = wire.connection.subscribe(deliverSubject, {
      callback: (error, message) => (error ? this.end(() => this.listener.failed(error)) : this.receive(message)),
    });
    const info = await jetStream.createConsumer(stream, this.name, {
      ...consumerAfter(this.after, this.filter),
      deliver_subject: deliverSubject,
      flow_control: true,
      idle_heartbeat: this.heartbeatMs * NANOSECONDS,
    });
    if (this.state === creating) this.begin(stream, info, creating.early);
    else jetStream.abandonConsumer(stream, this.name);
  }

  private begin(stream: string, info: ConsumerInfo, early: readonly Msg[]): void {
    this.state = { kind: 'consuming', stream, deliveredCount: 0, pendingCount: info.num_pending };
    this.heartbeats = this.parts.timers.every(this.heartbeatMs, () => this.countSilence());
    this.listener.started(info.delivered.stream_seq, info.num_pending);
    for (const message of early) this.receive(message);
  }

  private receive(message: Msg): void {
    const { state } = this;
    this.silentIntervals = 0;
    if (state.kind === 'creating') state.early.push(message);
    if (state.kind !== 'consuming') return;
    if (message.headers?.code === CONTROL_MESSAGE) this.receiveControl(message, state);
    else this.receiveEntry(message, state);
  }

  private receiveControl(message: Msg, state: State & { kind: 'consuming' }): void {
    if (message.reply) message.respond();
    const stalled = message.headers?.get('Nats-Consumer-Stalled');
    if (stalled) this.parts.wire.connection.publish(stalled);
    const lastSent = message.headers?.get('Nats-Last-Consumer');
    if (!lastSent) return;
    if (Number(lastSent) !== state.deliveredCount) {
      this.lose('log delivery lost');
    } else if (!stalled) {
      // Also where the count says otherwise, as that of nats-server 2.9 does after a purge.
      state.pendingCount = 0;
      this.listener.drained(Number(message.headers?.get('Nats-Last-Stream')) || 0);
    }
  }

  private receiveEntry(message: Msg, state: State & { kind: 'consuming' }): void {
    const place = placeOf(message.reply ?? '');
    if (place?.delivery !== state.deliveredCount + 1) {
      this.lose('log delivery lost');
      return;
    }
    state.deliveredCount = place.delivery;
    state.pendingCount = place.pendingCount;
    this.listener.received(message, place.position, place.pendingCount);
  }

  private countSilence(): void {
    this.silentIntervals += 1;
    if (this.silentIntervals >= SILENT_INTERVALS_MAX) this.lose('log consumer silent');
  }

  private lose(message: string): void {
    this.parts.logger.warn(message, { log: this.parts.name, consumer: this.name });
    this.end(() => this.listener.lost());
  }

  private end(report: () => void): void {
    if (this.state.kind === 'closed') return;
    this.close();
    report();
  }
}

/** A consumer in memory that starts behind `position` and needs no acknowledgements. The broker deletes it five seconds after its last use. */
export function consumerAfter(
  position: LogPosition,
  filter: string,
): { readonly filter_subject: string } & Record<string, unknown> {
  return {
    filter_subject: filter,
    deliver_policy: 'by_start_sequence',
    opt_start_seq: position + 1,
    ack_policy: 'none',
    max_deliver: 1,
    replay_policy: 'instant',
    num_replicas: 1,
    mem_storage: true,
  };
}

interface Place {
  readonly position: LogPosition;
  /** Counts what this consumer has been sent, from 1. */
  readonly delivery: number;
  /** Entries that match and are still to be sent. */
  readonly pendingCount: number;
}

/** `$JS.ACK.<stream>.<consumer>.<deliveries>.<stream seq>.<consumer seq>.<time>.<pending>`; with a domain, two tokens more in front. */
function placeOf(ackSubject: string): Place | undefined {
  const tokens = ackSubject.split('.');
  const start = tokens.length === 9 ? 5 : 7;
  const [position, delivery, , pendingCount] = tokens.slice(start).map(Number);
  if (position === undefined || delivery === undefined || pendingCount === undefined) return undefined;
  return { position, delivery, pendingCount };
}
