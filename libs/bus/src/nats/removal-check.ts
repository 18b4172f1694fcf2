import type { Timer } from '@orrery/runtime';
import type { LogPosition } from '../bus.ts';
import { LogExpiredError } from '../bus-errors.ts';
import { isTransient } from './jet-stream-api.ts';
import type { NatsLogParts } from './nats-log-parts.ts';
import { consumerAfter } from './push-consumer.ts';

/** Each check creates a consumer, which goes through the brokers' Raft log. */
const INTERVAL_MIN_MS = 5_000;

/**
 * A consumer silently steps over entries that were removed before it came to them. Without a filter the positions show that. With one, this checks
 * whether the position from which the consumer had a backlog is still kept.
 */
export class RemovalCheck {
  /** Entries after this one may have been removed before they were delivered; `undefined`: none. */
  private uncertainAfter: LogPosition | undefined;
  private cooldown: Timer | undefined;

  constructor(
    private readonly parts: NatsLogParts,
    private readonly filter: string,
    private readonly expire: (error: LogExpiredError) => void,
  ) {}

  noteBacklog(after: LogPosition): void {
    this.uncertainAfter = Math.min(after, this.uncertainAfter ?? after);
  }

  /** The consumer on `stream` has delivered its backlog. */
  run(stream: string): void {
    const after = this.uncertainAfter;
    if (after === undefined || this.cooldown !== undefined) return;
    this.uncertainAfter = undefined;
    this.cooldown = this.parts.timers.after(INTERVAL_MIN_MS, () => {
      this.cooldown = undefined;
    });
    this.firstAfter(stream, after).then(
      (first) => {
        if (first > after + 1) this.expire(new LogExpiredError(after, first));
      },
      (error: unknown) => {
        if (!this.parts.closed.aborted && !isTransient(error))
          this.parts.logger.warn('cannot check the log for removed entries', { error });
        this.noteBacklog(after);
      },
    );
  }

  stop(): void {
    this.cooldown?.cancel();
  }

  /** The oldest position after `after` that is still kept. A user without the permission for stream info learns it only by creating a consumer. */
  private async firstAfter(stream: string, after: LogPosition): Promise<LogPosition> {
    const { jetStream, ids } = this.parts;
    const name = ids.suffix(16);
    const info = await jetStream.createConsumer(stream, name, consumerAfter(after, this.filter));
    jetStream.abandonConsumer(stream, name);
    return info.delivered.stream_seq + 1;
  }
}
