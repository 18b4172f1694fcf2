import {
  Backoff,
  errorMessage,
  type Host,
  type Logger,
  type Milliseconds,
  sleepOrStop,
  WorkLoop,
} from '@orrery/runtime';
import type { RecordBuffer } from '../buffer/record-buffer.ts';
import type { Delivery, Destination } from '../destinations/destination.ts';
import type { LogRecord } from '../records/log-record.ts';
import type { DestinationMetrics } from './collector-metrics.ts';

const backoff = { initialMs: 250, maxMs: 30_000 };
const retryAfterMax: Milliseconds = 300_000;
/** A warning is itself a line to ship. */
const warningInterval: Milliseconds = 60_000;

/** Sends the buffer to one destination, in order, one batch at a time. */
export class Shipper {
  readonly name: string;
  /** The first record that the destination has not acknowledged. */
  cursor = 0;
  private readonly loop: WorkLoop;
  private readonly backoff: Backoff;
  private readonly logger: Logger;
  private readonly stopping = new AbortController();
  private readonly warnedAt = new Map<string, Milliseconds>();
  private isFailing = false;

  constructor(
    private readonly destination: Destination,
    private readonly buffer: RecordBuffer,
    private readonly metrics: DestinationMetrics,
    private readonly host: Pick<Host, 'timers' | 'clock' | 'random' | 'logger'>,
    private readonly onProgress: () => void,
  ) {
    this.name = destination.name;
    this.logger = host.logger.child({ destination: this.name });
    this.backoff = new Backoff(backoff, host.random);
    this.loop = new WorkLoop(
      () => this.sendAll(),
      { name: 'log shipping', retryDelay: 1_000 },
      host.timers,
      this.logger,
    );
  }

  start(cursor: number): void {
    this.cursor = cursor;
    this.loop.start();
  }

  wake(): void {
    this.loop.wake();
  }

  /** Resolves when all is sent, and at once while the destination fails. */
  async drained(): Promise<void> {
    if (!this.isFailing) await this.loop.settled();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.loop.stop();
  }

  private async sendAll(): Promise<boolean> {
    while (this.cursor < this.buffer.end && !this.stopping.signal.aborted) {
      const { first, records } = await this.buffer.read(this.cursor);
      this.overflow(first - this.cursor);
      this.cursor = first;
      if (await this.deliver(records)) this.cursor += records.length;
      this.onProgress();
    }
    return true;
  }

  /** Repeats until the destination has the records, or the buffer has dropped them. False after a stop. */
  private async deliver(records: readonly LogRecord[]): Promise<boolean> {
    const { signal } = this.stopping;
    const end = this.cursor + records.length;
    for (let rest = records; rest.length > 0;) {
      const { retry = [], reason, retryAfterMs = 0 } = await this.attempt(rest);
      if (retry.length === 0) break;
      if (signal.aborted) return false;
      this.isFailing = true;
      this.metrics.retries.add();
      this.warn('logs not delivered, retrying', { reason });
      await sleepOrStop(this.host.timers, Math.max(this.backoff.next(), Math.min(retryAfterMs, retryAfterMax)), signal);
      if (signal.aborted) return false;
      if (this.buffer.start >= end) {
        this.overflow(retry.length);
        return true;
      }
      rest = retry;
    }
    this.isFailing = false;
    this.backoff.reset();
    return true;
  }

  private async attempt(records: readonly LogRecord[]): Promise<Delivery> {
    const delivery: Delivery = await this.destination
      .send(records, this.stopping.signal)
      .catch((error: unknown) => ({ retry: records, reason: errorMessage(error) }));
    const { retry = [], rejected = 0, reason } = delivery;
    this.metrics.sent.add(records.length - retry.length - rejected);
    this.metrics.rejected.add(rejected);
    if (rejected > 0) this.warn('log records rejected', { records: rejected, reason });
    return delivery;
  }

  private overflow(records: number): void {
    if (records === 0) return;
    this.metrics.overflowed.add(records);
    this.warn('log buffer full, oldest records dropped', { records });
  }

  private warn(message: string, fields: Record<string, unknown>): void {
    const now = this.host.clock.monotonic();
    if (now - (this.warnedAt.get(message) ?? -Infinity) < warningInterval) return;
    this.warnedAt.set(message, now);
    this.logger.warn(message, fields);
  }
}
