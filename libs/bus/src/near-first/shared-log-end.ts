import { type Host, type Milliseconds, sleepOrStop } from '@orrery/runtime';
import type { Log, LogEntry, LogOptions, LogPosition } from '../bus.ts';
import { LogExpiredError } from '../bus-errors.ts';
import { MemoryLogStore } from '../memory/memory-log-store.ts';

/** Bytes of entries that are kept for readers who start a little behind; the broker has the others. */
const BYTES_MAX = 8 * 1024 * 1024;

const retryDelay: Milliseconds = 200;

/** The newest entries of a log, for those who consume it in this process. They come from a writer here, or through `mirror`. */
export class SharedLogEnd {
  private store: MemoryLogStore | undefined;
  private readonly begun = Promise.withResolvers<MemoryLogStore>();
  private isMirror = false;

  constructor(
    private readonly name: string,
    private readonly options: LogOptions,
    private readonly payloadBytesMax: number,
  ) {}

  /** The broker's log ends at `last`. Only the first answer matters: from then on the writers here say what comes. */
  startBehind(last: LogPosition): void {
    if (!this.isMirror) this.begin(last);
  }

  /** For a log whose writer may be in another process: one consumer of `far` serves all readers here, until the signal aborts. */
  async mirror(far: Log, { timers, logger }: Pick<Host, 'timers' | 'logger'>, signal: AbortSignal): Promise<void> {
    this.isMirror = true;
    const store = await this.begun.promise;
    for (let expiredUpTo = 0; !signal.aborted; await sleepOrStop(timers, retryDelay, signal)) {
      try {
        // An entry after a gap fails the readers that have missed something.
        for await (const entry of far.follow({ after: Math.max(store.lastPosition, expiredUpTo), signal }))
          if (entry.position > store.lastPosition) store.append(entry, store.lastPosition);
      } catch (error) {
        if (error instanceof LogExpiredError) expiredUpTo = error.first - 1;
        logger.warn('log consumer failed, replacing it', { log: this.name, error });
      }
    }
  }

  private begin(last: LogPosition): void {
    const { name, options, payloadBytesMax } = this;
    this.store ??= new MemoryLogStore(name, { ...options, bytesMax: BYTES_MAX }, payloadBytesMax, last);
    this.begun.resolve(this.store);
  }

  /** A writer of this process sends the entry to the broker. It may have done so before, with the same content. */
  add(entry: LogEntry): void {
    const { store } = this;
    if (!store || entry.position <= store.lastPosition) return;
    // A new leader may be ahead of the mirror, which will bring the entries between.
    if (!this.isMirror || entry.position === store.lastPosition + 1) store.append(entry, store.lastPosition);
  }

  expire(): void {
    this.store?.expire();
  }

  /** Where everything after `after` is to be had; `undefined` where only the broker has it. */
  storeBehind(after: LogPosition): MemoryLogStore | undefined {
    if (this.isMirror) this.begin(after);
    return this.store?.hasExpired(after) === false ? this.store : undefined;
  }
}
