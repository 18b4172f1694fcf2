import { Backoff, errorMessage, sleepOrStop } from '@orrery/runtime';
import { BusClosedError } from '../bus-errors.ts';
import { brokerBackoff, type StreamHost } from './stream-producer.ts';
import type { Acknowledgement, ConsumerKey, Delivery, Streams } from './streams.ts';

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
  giveUp(delivery: Delivery): Promise<unknown>;
}

/** Handles each event of a stream at least once, across restarts of the consumer and of the broker. */
export class StreamConsumer {
  /** Why it gets no events. */
  problem: string | undefined;
  private readonly stopping = new AbortController();
  private readonly ackWaitMs: number;
  private readonly workers: Promise<void>[];
  private ensuring: Promise<void> | undefined;

  constructor(
    private readonly streams: Streams,
    private readonly host: StreamHost,
    private readonly work: ConsumerWork,
  ) {
    this.ackWaitMs = work.ackWaitMs ?? 10_000;
    this.workers = Array.from({ length: work.concurrency ?? 1 }, () => this.run());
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
    const heartbeat = this.host.timers.every(Math.ceil(this.ackWaitMs / 3), () => {
      if (this.stopping.signal.aborted) heartbeat.cancel();
      // A lost one only causes a redelivery.
      this.streams.acknowledge(this.work.key, delivery, 'working').catch(() => undefined);
    });
    return this.outcomeOf(delivery).finally(() => heartbeat.cancel());
  }

  private async outcomeOf(delivery: Delivery): Promise<Acknowledgement> {
    const { deliveriesMax = 10, backoffMs = 1_000, key, handle, giveUp } = this.work;
    const { event, sequence, attempt } = delivery;
    const fields = { stream: key.name, event, sequence, attempt };
    // Beyond the limit, its last delivery has crashed the consumer.
    if (attempt <= deliveriesMax) {
      try {
        await handle(delivery);
        return 'done';
      } catch (error) {
        this.host.logger.warn('event handler failed', { ...fields, error });
        if (attempt < deliveriesMax) return Math.min(backoffMs * 2 ** (attempt - 1), Math.max(backoffMs, 60_000));
      }
    }
    await giveUp(delivery);
    this.host.logger.error('event moved to the dead-letter stream', fields);
    return 'done';
  }
}
