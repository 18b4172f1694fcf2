import type { Milliseconds, Timer } from '@orrery/runtime';
import type { LogPosition } from '../bus.ts';
import { NotPermittedError } from '../bus-errors.ts';
import { type CatchUpBatch, catchUpSubject, requestCatchUp } from '../catch-up/catch-up.ts';
import type { NatsLogParts } from './nats-log-parts.ts';

/** Between requests while the consumer works. Consumers with a filter are many: those of each node. */
const INTERVAL_MS = { all: 500, filtered: 2_000 };
/** A single server has no elections and no replicas that could stall. */
const SINGLE_SERVER_FACTOR = 4;
/** Longer than the time between two renewals of a leader's Lease, which are all that an idle cluster writes. */
const SILENCE_MIN_MS = 2_500;
/** Among several servers, a consumer that keeps delivering is still compared this often, because its replica may be behind. */
const UNCOMPARED_MAX_MS = 2_000;
/** Between requests while the consumer is stalled. */
const BYPASS_INTERVAL_MS = { all: 20, filtered: 250 };
/** A writer that responds slowly is overloaded, and all consumers stall at once. Each then waits so many times as long as its request took. */
const BYPASS_RESTS_PER_REQUEST = 4;
/** A broker whose configuration is of an earlier release refuses the request, and logs each refusal. */
const REFUSED_INTERVAL_MS = 60_000;
const REQUEST_TIMEOUT_MS = 1_000;
/** Longer than a reconnect and storage's leader election together. Then the server that we are connected to may be cut off from the others. */
const UNREACHABLE_MAX_MS = 6_000;
/** A stalled consumer is replaced after this time: the next one may be placed on another replica. */
const STALLED_MAX_MS = 3_000;

/** The feed that a poller looks after. */
export interface PolledFeed {
  /** The feed has all matching entries up to here; `undefined`: its reader takes none now. */
  position(): LogPosition | undefined;
  /** Takes what is new of a batch that was requested after `after`. */
  take(batch: CatchUpBatch, after: LogPosition): void;
  replaceConsumer(): void;
}

type State =
  /** The consumer has delivered all that the writer had at the last request. */
  | { readonly kind: 'in-step' }
  /** It has yet to deliver `owed`, as is usual on a busy cluster. */
  | { readonly kind: 'behind'; readonly owed: LogPosition; readonly delivered: LogPosition }
  /** It has delivered nothing for an interval although there are entries. They come from the writer until it has caught up. */
  | { readonly kind: 'bypassed'; readonly owed: LogPosition; readonly stalledSince: Milliseconds }
  | { readonly kind: 'stopped' };

/** Compares a feed with the log's writer, and supplies what JetStream does not: during its elections, and when a stream or a replica is stuck. */
export class CatchUpPoller {
  private state: State = { kind: 'in-step' };
  private timer: Timer | undefined;
  /** Last position that JetStream has delivered. */
  private delivered: LogPosition = 0;
  /** When JetStream last delivered an entry. */
  private deliveredAt = Number.NEGATIVE_INFINITY;
  /** When the last poll was sent. */
  private askedAt = Number.NEGATIVE_INFINITY;
  /** When the writer last responded or JetStream last delivered; `undefined` while no writer has ever responded. */
  private reachedAt: Milliseconds | undefined;
  private readonly breadth: 'all' | 'filtered';

  constructor(
    private readonly parts: NatsLogParts,
    private readonly filter: string,
    takesAll: boolean,
    private readonly feed: PolledFeed,
  ) {
    this.breadth = takesAll ? 'all' : 'filtered';
  }

  start(): void {
    this.pollAfter(this.interval());
  }

  stop(): void {
    this.state = { kind: 'stopped' };
    this.timer?.cancel();
  }

  /** JetStream has delivered this entry, also where the feed has had it already. */
  noteDelivered(position: LogPosition): void {
    const { state, parts } = this;
    this.delivered = position;
    this.deliveredAt = parts.clock.monotonic();
    if (this.reachedAt !== undefined) this.reachedAt = this.deliveredAt;
    if (state.kind === 'bypassed') this.state = { ...state, stalledSince: this.deliveredAt };
  }

  /** A new consumer has nothing to deliver up to this position. */
  noteStart(position: LogPosition): void {
    this.delivered = position;
  }

  noteReconnect(): void {
    if (this.reachedAt !== undefined) this.reachedAt = this.parts.clock.monotonic();
  }

  /** One request. Rejects where no writer responds. */
  async request(after: LogPosition): Promise<CatchUpBatch> {
    const { requester, name, clock } = this.parts;
    const batch = await requestCatchUp(requester, catchUpSubject(name, this.filter), after, REQUEST_TIMEOUT_MS);
    this.reachedAt = clock.monotonic();
    return batch;
  }

  private pollAfter(delay: Milliseconds): void {
    if (this.state.kind === 'stopped' || this.parts.closed.aborted) return;
    this.timer = this.parts.pollRounds.within(delay, () => this.pollUnlessDelivering());
  }

  /** A consumer that keeps delivering is not stuck. */
  private pollUnlessDelivering(): void {
    const { clock, timers, closed } = this.parts;
    if (closed.aborted) return;
    const isTrusted = this.state.kind === 'in-step' && this.breadth === 'all';
    const waitMs = isTrusted ? this.trustedUntil() - clock.monotonic() : 0;
    if (waitMs > 0) this.timer = timers.after(waitMs, () => this.pollUnlessDelivering());
    else void this.poll().then((next) => this.pollAfter(next));
  }

  private trustedUntil(): Milliseconds {
    if (!this.parts.wire.isClustered) return this.deliveredAt + SILENCE_MIN_MS;
    return Math.min(this.deliveredAt + INTERVAL_MS.all, this.askedAt + UNCOMPARED_MAX_MS);
  }

  /** Resolves to the delay before the next poll. */
  private async poll(): Promise<Milliseconds> {
    const after = this.feed.position();
    if (after === undefined) return this.interval();
    this.judgeConsumer();
    this.askedAt = this.parts.clock.monotonic();
    let batch: CatchUpBatch;
    try {
      batch = await this.request(after);
    } catch (error) {
      if (error instanceof NotPermittedError) return REFUSED_INTERVAL_MS;
      this.noteUnreachable();
      return this.interval();
    }
    if (this.state.kind === 'stopped') return 0;
    this.feed.take(batch, after);
    const owed = batch.entries.at(-1)?.position;
    if (owed !== undefined) this.noteOwed(owed);
    const hasMore = after < batch.upTo && batch.upTo < batch.last;
    const isBypassed = this.state.kind === 'bypassed';
    if (hasMore && (isBypassed || owed === undefined)) return 0;
    if (!isBypassed) return this.interval();
    const rest = BYPASS_RESTS_PER_REQUEST * (this.parts.clock.monotonic() - this.askedAt);
    return Math.min(Math.max(rest, BYPASS_INTERVAL_MS[this.breadth]), this.interval());
  }

  private noteOwed(owed: LogPosition): void {
    const { state, delivered } = this;
    if (state.kind === 'bypassed') this.state = { ...state, owed };
    else if (state.kind !== 'stopped') this.state = { kind: 'behind', owed, delivered };
  }

  private judgeConsumer(): void {
    const { state, delivered } = this;
    const { clock, logger, name } = this.parts;
    if (state.kind === 'in-step' || state.kind === 'stopped') return;
    const now = clock.monotonic();
    if (delivered >= state.owed) {
      if (state.kind === 'bypassed') logger.info('log consumer has caught up', { log: name, position: delivered });
      this.state = { kind: 'in-step' };
    } else if (state.kind === 'behind') {
      const isStalled = delivered === state.delivered;
      if (isStalled) logger.warn('log consumer stalled, reading from the writer', { log: name, position: delivered });
      this.state = isStalled ? { kind: 'bypassed', owed: state.owed, stalledSince: now } : { ...state, delivered };
    } else if (now - state.stalledSince >= STALLED_MAX_MS) {
      this.state = { ...state, stalledSince: now };
      this.feed.replaceConsumer();
    }
  }

  private noteUnreachable(): void {
    const { clock, wire } = this.parts;
    if (this.reachedAt !== undefined && clock.monotonic() - this.reachedAt >= UNREACHABLE_MAX_MS) wire.moveOn();
  }

  private interval(): Milliseconds {
    return INTERVAL_MS[this.breadth] * (this.parts.wire.isClustered ? 1 : SINGLE_SERVER_FACTOR);
  }
}
