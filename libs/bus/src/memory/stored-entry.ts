import { PackedBytes } from '@orrery/runtime';
import type { LogEntry, LogPosition } from '../bus.ts';

/** An entry of a log in memory. Its data may be compressed together with that of its neighbours. */
export class StoredEntry {
  readonly subject: string;
  readonly position: LogPosition;
  readonly dataBytes: number;
  private data: Uint8Array | PackedBytes;
  private offset = 0;

  constructor({ subject, position, data }: LogEntry) {
    this.subject = subject;
    this.position = position;
    this.dataBytes = data.length;
    this.data = data;
  }

  static pack(entries: readonly StoredEntry[]): void {
    const packed = new PackedBytes(Buffer.concat(entries.map((stored) => stored.read().data)));
    let offset = 0;
    for (const stored of entries) {
      stored.data = packed;
      stored.offset = offset;
      offset += stored.dataBytes;
    }
  }

  read(): LogEntry {
    const { subject, position, data, offset, dataBytes } = this;
    // A copy, so that the reader does not hold the whole block.
    const own = data instanceof PackedBytes ? Buffer.copyBytesFrom(data.bytes, offset, dataBytes) : data;
    return { subject, position, data: own };
  }
}
