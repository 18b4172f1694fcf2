import type { LogEntry, LogOptions, LogPosition } from '../bus.ts';
import { MemoryLogStore } from '../memory/memory-log-store.ts';

/** Bytes of entries that are kept for readers who start a little behind; the broker has the others. */
const BYTES_MAX = 8 * 1024 * 1024;

/** The newest entries of a log that is written in this process, for those who follow it here. */
export class SharedLogEnd {
  private store: MemoryLogStore | undefined;

  constructor(
    private readonly name: string,
    private readonly options: LogOptions,
    private readonly payloadBytesMax: number,
  ) {}

  /** The broker's log ends at `last`. Only the first answer matters: from then on the writers here say what comes. */
  startBehind(last: LogPosition): void {
    const { name, options, payloadBytesMax } = this;
    this.store ??= new MemoryLogStore(name, { ...options, bytesMax: BYTES_MAX }, payloadBytesMax, last);
  }

  /** A writer of this process sends the entry to the broker. It may have done so before, with the same content. */
  add(entry: LogEntry): void {
    const { store } = this;
    if (store && entry.position > store.lastPosition) store.append(entry, store.lastPosition);
  }

  expire(): void {
    this.store?.expire();
  }

  /** Where everything after `after` is to be had; `undefined` where only the broker has it. */
  storeBehind(after: LogPosition): MemoryLogStore | undefined {
    return this.store?.hasExpired(after) === false ? this.store : undefined;
  }
}
