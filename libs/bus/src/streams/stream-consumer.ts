import { Backoff, errorMessage, formatTime, sleepOrStop, unlessAborted } from '@orrery/runtime';
import { BusClosedError } from '../bus-errors.ts';
import { failureText } from './dead-letters.ts';
import { type HandlerActivity, RunningHandlers } from './running-handlers.ts';
import { brokerBackoff, type StreamHost } from './stream-producer.ts';
import type { Acknowledgement, ConsumerKey, Delivery, Failure, StoredEvent, Streams } from './streams.ts';

/** How a service is given the events that it consumes. */
export interface DeliveryOptions {
  /** After so many deliveries without success, an event goes to the dead-letter stream. Default 10. */
  readonly deliveriesMax?: number;
  /** The delay after a handler's first failure. It doubles each time, up to a minute or this value. Default 1,000. */
  readonly backoffMs?: number;
  /** An event is redelivered when its consumer has been silent for so long. A handler may take longer. Default 10,000. */
  readonly ackWaitMs?: number;
  /** Events of one stream that are handled at once. Default 1. */
  readonly concurrency?: number;
}

export interface ConsumerWork extends DeliveryOptions {
  readonly key: ConsumerKey;
  readonly bytesMax: number;
  handle(delivery: Delivery): Promise<unknown>;
  /** Stores an event that has had all its deliveries. */
  giveUp(delivery: Delivery, failure: Failure): Promise<unknown>;
}

/** From `handle`: no retry can help, so the event becomes a dead letter at once. */
export class UndeliverableError extends Error {
  override readonly name = 'UndeliverableError';
}

/** Handles each event of a stream at least once, across restarts of the consumer and of the broker. */
export class StreamConsumer {
  /** Why it gets no events. */
  problem: string | undefined;
  private readonly stopping = new AbortController();
  private readonly ackWaitMs: number;
  private readonly workers: Promise<void>[];
  private readonly handlers: RunningHandlers;
  private failuresInARow = 0;
  private ensuring: Promise<void> | undefined;

  constructor(
    private readonly streams: Streams,
    private readonly host: StreamHost,
    private readonly work: ConsumerWork,
  ) {
    this.ackWaitMs = work.ackWaitMs ?? 10_000;
    this.handlers = new RunningHandlers(host.clock, work.concurrency ?? 1, this.ackWaitMs);
    this.workers = Array.from({ length: work.concurrency ?? 1 }, () => this.run());
  }

  get activity(): HandlerActivity {
    const { handlers, failuresInARow } = this;
    return { oldest: handlers.list()[0], isSaturated: handlers.isSaturated, failuresInARow };
  }

  /** Handles an event once more, beside the stream's and within the same concurrency. Rejects as the handler does, or at a stop. */
  replay(event: StoredEvent): Promise<void> {
    const { signal } = this.stopping;
    const handle = async () => signal.aborted || this.work.handle({ ...event, attempt: 1, receipt: '' });
    return unlessAborted(this.handlers.run(event, handle), signal);
  }

  /** Gives the running handlers one ack wait to finish. */
  async stop(): Promise<void> {
    const done = new AbortController();
    this.stopping.abort();
    void Promise.all(this.workers).then(() => done.abort());
    await sleepOrStop(this.host.timers, this.ackWaitMs, done.signal);
  }

  private async run(): Promise<void> {
    const { streams, host, work } = this;
    const { signal } = this.stopping;
    const backoff = new Backoff(brokerBackoff, host.random);
    while (!signal.aborted) {
      try {
        this.ensuring ??= streams
          .ensure(work.key, work.bytesMax, false)
          .then(() => streams.ensureConsumer(work.key, this.ackWaitMs));
        await this.ensuring;
        this.problem = undefined;
        const delivery = await streams.next(work.key, signal);
        if (delivery) await streams.acknowledge(work.key, delivery, await this.withHeartbeat(delivery));
        backoff.reset();
      } catch (error) {
        if (error instanceof BusClosedError) return;
        if (this.problem === undefined) host.logger.warn('stream not consumed', { stream: work.key.name, error });
        this.problem = `the stream ${work.key.name} is not consumed: ${errorMessage(error)}`;
        this.ensuring = undefined;
        await sleepOrStop(host.timers, backoff.next(), signal);
      }
    }
  }

  private withHeartbeat(delivery: Delivery): Promise<Acknowledgement> {
    let hasWarned = false;
    const heartbeat = this.host.timers.every(Math.ceil(this.ackWaitMs / 3), () => {
      if (this.stopping.signal.aborted) heartbeat.cancel();
      if (!hasWarned) hasWarned = this.warnIfOverdue(delivery);
      // A lost one only causes a redelivery.
      this.streams.acknowledge(this.work.key, delivery, 'working').catch(() => undefined);
    });
    return this.outcomeOf(delivery).finally(() => heartbeat.cancel());
  }

  private warnIfOverdue({ event, sequence }: Delivery): boolean {
    const isOverdue = this.handlers.list().some((one) => one.sequence === sequence && one.isOverdue);
    if (isOverdue) this.host.logger.warn('event handler may be hung', { stream: this.work.key.name, event, sequence });
    return isOverdue;
  }

  private async outcomeOf(delivery: Delivery): Promise<Acknowledgement> {
    const { deliveriesMax = 10, backoffMs = 1_000, key, handle, giveUp } = this.work;
    const { event, sequence, attempt } = delivery;
    const fields = { stream: key.name, event, sequence, attempt };
    // A power failure could take an unsynced event back, and give its sequence to another one.
    if (this.streams.sync) await this.streams.sync(key, sequence);
    let reason = 'its last delivery was never acknowledged, as after a crash of the service';
    if (attempt <= deliveriesMax) {
      try {
        await this.handlers.run(delivery, () => handle(delivery));
        this.failuresInARow = 0;
        return 'done';
      } catch (error) {
        this.host.logger.warn('event handler failed', { ...fields, error });
        reason = failureText(error);
        if (attempt === 1) this.failuresInARow++;
        if (attempt < deliveriesMax && !(error instanceof UndeliverableError))
          return Math.min(backoffMs * 2 ** (attempt - 1), Math.max(backoffMs, 60_000));
      }
    }
    await giveUp(delivery, { error: reason, time: formatTime(this.host.clock.now()), sequence });
    this.host.logger.error('event moved to the dead-letter stream', fields);
    return 'done';
  }
}
