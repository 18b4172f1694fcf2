import type { Msg, Subscription } from '@nats-io/nats-core';
import { Backoff, type Milliseconds, type Timer } from '@orrery/runtime';
import type { LogEntry, LogPosition } from '../bus.ts';
import { LogExpiredError } from '../bus-errors.ts';
import type { CatchUpBatch } from '../catch-up/catch-up.ts';
import type { LogBuffer } from '../messaging/log-buffer.ts';
import { isWithinSkew, VersionSkewError } from '../protocol-version.ts';
import { CatchUpPoller } from './catch-up-poller.ts';
import { isTransient } from './jet-stream-api.ts';
import type { LogStream } from './log-stream.ts';
import { POSITION_HEADER, STREAM_ADVISORY, VERSION_HEADER } from './nats-log-conventions.ts';
import type { NatsLogParts } from './nats-log-parts.ts';
import { PushConsumer } from './push-consumer.ts';
import { RemovalCheck } from './removal-check.ts';

/** Between one consumer and the next. Each goes through the brokers' Raft log, also after its request has timed out. */
const CONSUMER_BACKOFF = { initialMs: 50, maxMs: 5_000 };

type State =
  | { readonly kind: 'consuming'; readonly consumer: PushConsumer }
  | { readonly kind: 'backoff'; readonly timer: Timer }
  /** Until the reader, which is still catching up, has read what it has. */
  | { readonly kind: 'paused' }
  /** Before the start, after a failure and after the stop. */
  | { readonly kind: 'idle' };

/**
 * Fills a `LogBuffer` from a stream through one push consumer at a time, and from the log's writer where that consumer stalls. Both say the same about a
 * position, so an entry is taken from whichever has it first. A new consumer starts after the last entry taken: nothing is skipped or repeated.
 */
export class NatsLogFeed {
  private state: State = { kind: 'idle' };
  /** A reader that has been up to date once is cut off when it falls behind; before that the feed waits for it. */
  private reader: 'catching-up' | 'live' = 'catching-up';
  /** No entry up to here is still to come, as the last idle heartbeat has reported. */
  private skippedTo: LogPosition = 0;
  /** The newest position that the writer has reported. */
  private writerPosition: LogPosition | undefined;
  /** Since when neither stream nor writer can continue from our position. */
  private strandedSince: Milliseconds | undefined;
  private forgetReconnects: (() => void) | undefined;
  private advisories: Subscription | undefined;
  /** Every entry matches our filter. */
  private readonly takesAll: boolean;
  private readonly backoff: Backoff;
  private readonly poller: CatchUpPoller;
  private readonly removals: RemovalCheck | undefined;

  constructor(
    private readonly parts: NatsLogParts,
    private readonly stream: LogStream,
    private readonly filter: string,
    /** The buffer has got all matching entries up to here. */
    private position: LogPosition,
    private readonly buffer: LogBuffer,
    private readonly behindPatience: Milliseconds,
  ) {
    const { subjects } = parts.options;
    this.takesAll = filter === '>' || (subjects.length === 1 && subjects[0] === filter);
    this.backoff = new Backoff(CONSUMER_BACKOFF, parts.random);
    this.removals = this.takesAll ? undefined : new RemovalCheck(parts, filter, (error) => this.fail(error));
    this.poller = new CatchUpPoller(parts, filter, this.takesAll, {
      position: () => (this.state.kind === 'paused' ? undefined : this.position),
      take: (batch, after) => this.takeBatch(batch, after),
      replaceConsumer: () => {
        if (this.consumer?.isConsuming) this.retry();
      },
    });
  }

  get consumedPosition(): LogPosition {
    return Math.max(this.position, this.skippedTo);
  }

  start(): void {
    const { wire } = this.parts;
    if (wire.connection.isClosed()) return;
    this.buffer.onEmpty = () => this.readerCaughtUp();
    this.forgetReconnects = wire.onReconnect(() => {
      this.poller.noteReconnect();
      this.reopen();
    });
    this.advisories = wire.connection.subscribe(STREAM_ADVISORY, {
      callback: (error, { subject }) => {
        if (!error) this.receiveAdvisory(subject);
      },
    });
    this.poller.start();
    this.open();
  }

  stop(): void {
    this.forgetReconnects?.();
    if (this.advisories) this.parts.wire.unsubscribe(this.advisories);
    this.advisories = undefined;
    this.poller.stop();
    this.removals?.stop();
    this.become({ kind: 'idle' });
  }

  private get consumer(): PushConsumer | undefined {
    return this.state.kind === 'consuming' ? this.state.consumer : undefined;
  }

  private become(next: State): void {
    const { state } = this;
    this.state = next;
    if (state.kind === 'consuming') state.consumer.close();
    else if (state.kind === 'backoff') state.timer.cancel();
  }

  private open(): void {
    const after = this.position;
    const consumer = new PushConsumer(this.parts, this.filter, after, {
      started: (startsAfter, pendingCount) => this.consumerStarted(after, startsAfter, pendingCount),
      received: (message, position, pendingCount) => this.receive(message, position, pendingCount),
      drained: (position) => this.consumerDrained(position),
      lost: () => this.retry(),
      failed: (error) => (isTransient(error) ? this.retry() : this.fail(error)),
    });
    this.become({ kind: 'consuming', consumer });
    consumer.start(async () => (await Promise.all([this.stream.find(), this.takeBacklog(consumer)]))[0]);
  }

  /** nats-server passes over an entry that it cannot read from its disk, which with a filter no position shows. So the writer supplies what it can. */
  private async takeBacklog(consumer: PushConsumer): Promise<void> {
    for (let hasMore = !this.takesAll; hasMore;) {
      const after = this.position;
      const batch = await this.poller.request(after).catch(() => undefined);
      if (batch === undefined || batch.upTo <= after || consumer !== this.consumer) return;
      this.takeBatch(batch, after);
      hasMore = batch.upTo < batch.last;
    }
  }

  /** Something has changed that makes a new consumer likely to work. */
  private reopen(): void {
    if (this.state.kind !== 'consuming' && this.state.kind !== 'backoff') return;
    this.backoff.reset();
    this.open();
  }

  private retry(): void {
    this.become({ kind: 'backoff', timer: this.parts.timers.after(this.backoff.next(), () => this.open()) });
  }

  private fail(error: unknown): void {
    this.stop();
    this.buffer.fail(error instanceof Error ? error : new Error(String(error)));
  }

  /** Our stream was deleted, or another one takes its place. */
  private receiveAdvisory(subject: string): void {
    const [streamName = '', event] = subject.split('.').reverse();
    const isOurs = streamName === this.consumer?.stream;
    if (isOurs ? event === 'DELETED' : event !== 'DELETED' && this.stream.isOurs(streamName)) this.reopen();
  }

  private consumerStarted(after: LogPosition, startsAfter: LogPosition, pendingCount: number): void {
    if (startsAfter > this.position) {
      this.retry();
      void this.expireUnlessWriterHas(startsAfter + 1);
      return;
    }
    if (startsAfter < after && (this.writerPosition ?? 0) < after) {
      this.retryBehind(startsAfter);
      return;
    }
    if (pendingCount > 0 || (!this.takesAll && this.writerPosition === undefined)) this.strandedSince = undefined;
    this.poller.noteStart(startsAfter);
    if (this.takesAll && pendingCount === 0 && (this.writerPosition ?? 0) < after) void this.checkStreamEnd(after);
    if (pendingCount > 0) this.removals?.noteBacklog(this.position);
    this.buffer.announceEmpty();
  }

  /** Current releases of nats-server start a consumer beyond the stream's end without saying so. Only a reader of everything may ask for that end. */
  private async checkStreamEnd(after: LogPosition): Promise<void> {
    const { consumer } = this;
    const info = await this.parts.jetStream.streamInfo(consumer?.stream ?? '').catch(() => undefined);
    if (info === undefined || consumer !== this.consumer) return;
    if (info.state.last_seq >= after) this.strandedSince = undefined;
    else if ((this.writerPosition ?? 0) < after) this.retryBehind(info.state.last_seq);
  }

  /** The broker has lost entries, which the writer will write again; or we have had more than there ever will be. */
  private retryBehind(last: LogPosition): void {
    this.retry();
    this.noteStranded(last + 1);
  }

  /** The stream begins behind our position. The writer's history may reach further back. */
  private async expireUnlessWriterHas(first: LogPosition): Promise<void> {
    const after = this.position;
    const batch = await this.poller.request(after).catch(() => undefined);
    if (this.state.kind === 'idle') return;
    if (batch !== undefined && batch.upTo > after) this.takeBatch(batch, after);
    else if (this.position === after) this.fail(new LogExpiredError(after, first));
  }

  private noteStranded(first: LogPosition): void {
    const now = this.parts.clock.monotonic();
    this.strandedSince ??= now;
    if (now - this.strandedSince >= this.behindPatience) this.fail(new LogExpiredError(this.position, first));
  }

  private consumerDrained(position: LogPosition): void {
    this.skippedTo = position;
    this.checkForRemovals();
    this.buffer.announceEmpty();
  }

  private checkForRemovals(): void {
    const { consumer } = this;
    if (consumer?.isDrained && consumer.stream !== undefined) this.removals?.run(consumer.stream);
  }

  private receive(message: Msg, position: LogPosition, pendingCount: number): void {
    if (!this.isReadable(message, position)) return;
    this.backoff.reset();
    this.poller.noteDelivered(position);
    if (position > this.position) {
      if (this.takesAll && position !== this.position + 1) {
        this.retry();
        void this.expireUnlessWriterHas(position);
        return;
      }
      if (pendingCount > 0) this.removals?.noteBacklog(this.position);
      if (!this.take({ subject: message.subject, position, data: message.data })) return;
    }
    this.checkForRemovals();
  }

  /** Whether the entry is where its writer meant it to be, and of a version that we read. */
  private isReadable({ headers }: Msg, position: LogPosition): boolean {
    const { name, logger } = this.parts;
    if (Number(headers?.get(POSITION_HEADER)) !== position) {
      // Somebody else has written to the stream, or this replica differs from the others.
      logger.warn('a foreign entry in the log', { log: name, position });
      this.retry();
      return false;
    }
    const version = headers?.get(VERSION_HEADER) ?? '';
    if (isWithinSkew(version)) return true;
    this.fail(new VersionSkewError(`entry ${position} of the log ${name}`, version));
    return false;
  }

  private takeBatch({ entries, upTo, last }: CatchUpBatch, after: LogPosition): void {
    if (this.state.kind === 'paused') return;
    this.writerPosition = last;
    if (upTo === after && last > after) {
      // With a filter and a consumer that works, the missing entries need not be ours.
      if (this.position === after && (this.takesAll || !this.consumer?.isConsuming)) this.noteStranded(last + 1);
      return;
    }
    if (last >= after) this.strandedSince = undefined;
    else if (this.position === after) this.noteStranded(last + 1);
    for (const entry of entries) {
      if (entry.position > this.position && !this.take(entry)) return;
    }
    this.position = Math.max(this.position, upTo);
  }

  /** False where the reader has no room for it yet. */
  private take(entry: LogEntry): boolean {
    if (this.reader === 'catching-up' && this.buffer.isFull) {
      this.become({ kind: 'paused' });
      return false;
    }
    this.position = entry.position;
    this.strandedSince = undefined;
    this.buffer.push(entry);
    return true;
  }

  private readerCaughtUp(): void {
    if (this.state.kind === 'paused') this.open();
    else if (this.consumer?.isDrained) this.reader = 'live';
  }
}
