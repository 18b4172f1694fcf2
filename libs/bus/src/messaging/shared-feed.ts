import type { Milliseconds, Timer, Timers } from '@orrery/runtime';
import type { FollowOptions, Log, LogEntry, LogPosition } from '../bus.ts';
import { LogExpiredError } from '../bus-errors.ts';
import { SubjectTree } from '../matching/subject-tree.ts';
import { BEHIND_PATIENCE_MS, LogBuffer } from './log-buffer.ts';
import { PENDING_MAX } from './message-pump.ts';

/** Informers start together; one rewind serves all that come in this time. */
const REWIND_DELAY_MS = 10;

interface Reader {
  readonly buffer: LogBuffer;
  readonly behindPatienceMs: Milliseconds;
  /** Entries up to here are not for it. */
  after: LogPosition;
  /** Expires a reader whose position the log does not reach. */
  deadline?: Timer;
}

/**
 * Serves any number of readers with filters from one consumer of the whole log. The consumer rewinds for a reader that starts behind it, which delays the
 * others: this suits informers, which start at the revision of a list that they have just read.
 */
export class SharedFeed {
  private readonly readers = new Set<Reader>();
  private readonly byFilter = new SubjectTree<Reader>();
  /** Of the consumer; `undefined` while there is none. */
  private running: { position: LogPosition; readonly abort: AbortController } | undefined;
  private restart: Timer | undefined;

  constructor(
    private readonly log: Pick<Log, 'follow'>,
    private readonly timers: Timers,
  ) {}

  async *follow(options: FollowOptions): AsyncGenerator<LogEntry> {
    const { after, filter = '>', pendingMax = PENDING_MAX, behindPatienceMs = BEHIND_PATIENCE_MS } = options;
    const reader: Reader = { buffer: new LogBuffer(filter, pendingMax), behindPatienceMs, after };
    if (this.running === undefined || after < this.running.position) this.restartSoon();
    else this.setDeadline(reader);
    this.readers.add(reader);
    this.byFilter.add(filter, reader);
    try {
      yield* reader.buffer.read(options.signal);
    } finally {
      this.byFilter.remove(filter, reader);
      this.remove(reader);
    }
  }

  private remove(reader: Reader): void {
    reader.deadline?.cancel();
    this.readers.delete(reader);
    if (this.readers.size > 0) return;
    this.halt();
    this.restart?.cancel();
    this.restart = undefined;
  }

  private halt(): void {
    const { running } = this;
    if (running === undefined) return;
    this.running = undefined;
    running.abort.abort();
    for (const reader of this.readers) reader.after = Math.max(reader.after, running.position);
  }

  private restartSoon(): void {
    this.halt();
    this.restart ??= this.timers.after(REWIND_DELAY_MS, () => {
      this.restart = undefined;
      void this.consume();
    });
  }

  private async consume(): Promise<void> {
    const after = Math.min(...[...this.readers].map((reader) => reader.after));
    const running = { position: after, abort: new AbortController() };
    this.running = running;
    for (const reader of this.readers) this.setDeadline(reader);
    try {
      for await (const entry of this.log.follow({ after, signal: running.abort.signal })) {
        if (this.running !== running) return;
        running.position = entry.position;
        for (const reader of this.byFilter.match(entry.subject)) {
          if (entry.position > reader.after) reader.buffer.push(entry);
        }
      }
    } catch (error) {
      if (this.running === running) this.recover(error as Error, running.position);
    }
  }

  /** An expired position does not concern the readers that are ahead of it. */
  private recover(error: Error, position: LogPosition): void {
    for (const reader of [...this.readers]) {
      if (!(error instanceof LogExpiredError) || reader.after <= position) this.fail(reader, error);
    }
    if (this.readers.size > 0) this.restartSoon();
  }

  private setDeadline(reader: Reader): void {
    reader.deadline?.cancel();
    if (reader.after <= (this.running?.position ?? 0)) return;
    reader.deadline = this.timers.after(reader.behindPatienceMs, () => {
      const position = this.running?.position ?? reader.after;
      if (reader.after > position) this.fail(reader, new LogExpiredError(reader.after, position + 1));
    });
  }

  private fail(reader: Reader, error: Error): void {
    reader.buffer.fail(error);
    this.remove(reader);
  }
}
