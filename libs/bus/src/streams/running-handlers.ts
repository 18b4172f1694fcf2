import type { Milliseconds } from '@orrery/runtime';
import type { StreamHost } from './stream-producer.ts';
import type { StoredEvent } from './streams.ts';

/** A handler that has not returned yet. */
export interface RunningHandler extends Pick<StoredEvent, 'event' | 'sequence'> {
  readonly runningMs: Milliseconds;
  /** It has run for 30 seconds, and for the ack wait. Nobody can tell whether it is hung or slow. */
  readonly isOverdue: boolean;
}

/** What only the service knows about its consumer of a stream. */
export interface HandlerActivity {
  readonly oldest?: RunningHandler | undefined;
  /** It takes no further event until a handler returns. */
  readonly isSaturated?: boolean;
  /** Events whose first delivery has failed since the last success. */
  readonly failuresInARow?: number;
}

/** The page of a service's status with the `HandlerActivity` of each stream that it consumes, by name, as JSON. */
export const handlersPage = 'event handlers';

const overdueMin: Milliseconds = 30_000;

/** Limits how many handlers of one consumer run at once, and notices those that take long. */
export class RunningHandlers {
  /** Oldest first. */
  private readonly running = new Set<Pick<StoredEvent, 'event' | 'sequence'> & { readonly since: Milliseconds }>();
  private readonly waiting: (() => void)[] = [];
  private readonly overdueMs: Milliseconds;

  constructor(
    private readonly clock: StreamHost['clock'],
    private readonly concurrency: number,
    ackWaitMs: Milliseconds,
  ) {
    this.overdueMs = Math.max(overdueMin, ackWaitMs);
  }

  get isSaturated(): boolean {
    return this.running.size >= this.concurrency;
  }

  /** Oldest first. */
  list(): RunningHandler[] {
    return [...this.running].map(({ event, sequence, since }) => {
      const runningMs = Math.round(this.clock.monotonic() - since);
      return { event, sequence, runningMs, isOverdue: runningMs >= this.overdueMs };
    });
  }

  async run({ event, sequence }: StoredEvent, handle: () => Promise<unknown>): Promise<void> {
    while (this.isSaturated) await new Promise<void>((resolve) => this.waiting.push(resolve));
    const entry = { event, sequence, since: this.clock.monotonic() };
    this.running.add(entry);
    try {
      await handle();
    } finally {
      this.running.delete(entry);
      this.waiting.shift()?.();
    }
  }
}
