import { type Disk, DiskFullError, type Logger } from '@orrery/runtime';
import type { LogRecord } from '../records/log-record.ts';
import { decodeSegment, encodeSegment } from './segment-file.ts';

/** Consecutive records: one request to a destination, and one file. */
interface Segment {
  /** Number of its first record. */
  readonly first: number;
  count: number;
  /** The file's size, or an estimate where `file` is missing. */
  bytes: number;
  /** `undefined`: only on disk. */
  records: LogRecord[] | undefined;
  /** `undefined`: no file has all of its records. */
  file: string | undefined;
}

const folder = 'buffer';
const segmentBytesMax = 256 * 1024;
/** The last segment stays in memory and is rewritten until it has this size, so that a trickle makes few files. */
const segmentBytesMin = 32 * 1024;
const memoryBytesMax = 1024 * 1024;
/** A record's id, time and stream. */
const recordOverheadBytes = 80;

/**
 * The records that some destination has not acknowledged, numbered in the order of reading. They reach the disk only if they are still here at a
 * checkpoint. Beyond `bytesMax`, or on a full disk, the oldest are dropped.
 */
export class RecordBuffer {
  /** Number of the next record. */
  end = 0;
  bytes = 0;
  private segments: Segment[] = [];
  /** Files that the last checkpoint may still need. */
  private obsolete: string[] = [];

  constructor(
    private readonly disk: Disk,
    private readonly bytesMax: number,
    private readonly logger: Logger,
  ) {}

  /** Number of the oldest record. */
  get start(): number {
    return this.segments[0]?.first ?? this.end;
  }

  /** Memory is full: `save` before the next `append`. */
  get mustSave(): boolean {
    let bytes = 0;
    for (let at = this.segments.length - 1; this.segments[at]?.records; at -= 1) bytes += this.segments[at]?.bytes ?? 0;
    return bytes > memoryBytesMax;
  }

  /** Takes up the files of the checkpoint that ended at `end`. Later ones are removed: their lines are read again. */
  async load(end: number): Promise<void> {
    await this.disk.removeUnfinished?.(folder);
    const found = (await this.disk.list(folder)).map((file): Segment => {
      const [first = Number.NaN, count = 0, bytes = 0] = file.split('-').map(Number);
      return { first, count, bytes, file, records: undefined };
    });
    const valid = found
      .filter(({ first, count }) => first + count <= end)
      .sort((a, b) => a.first - b.first || b.count - a.count);
    this.segments = valid.filter(({ first }, at) => first !== valid[at - 1]?.first);
    this.bytes = this.segments.reduce((sum, { bytes }) => sum + bytes, 0);
    this.end = end;
    const kept = new Set(this.segments);
    for (const segment of found) if (!kept.has(segment)) await this.disk.remove(`${folder}/${segment.file}`);
  }

  append(records: readonly LogRecord[]): void {
    let last = this.segments.at(-1);
    for (const record of records) {
      if (!last?.records || last.bytes >= segmentBytesMax) {
        last = { first: this.end, count: 0, bytes: 0, records: [], file: undefined };
        this.segments.push(last);
      }
      if (last.file !== undefined) this.obsolete.push(last.file);
      const bytes = record.message.length + recordOverheadBytes;
      last.file = undefined;
      last.records?.push(record);
      last.count += 1;
      last.bytes += bytes;
      this.bytes += bytes;
      this.end += 1;
    }
    while (this.bytes > this.bytesMax && this.segments.length > 1) this.dropOldest();
  }

  /** The next records from number `from` on. `first` is greater where records were dropped. None: there are no more. */
  async read(from: number): Promise<{ first: number; records: readonly LogRecord[] }> {
    for (;;) {
      const segment = this.segments.find(({ first, count }) => first + count > from);
      if (!segment) return { first: Math.max(from, this.end), records: [] };
      const records = segment.records ?? (await this.readFile(segment));
      const first = Math.max(from, segment.first);
      if (records) return { first, records: records.slice(first - segment.first) };
    }
  }

  /** All destinations have the records before number `end`. */
  release(end: number): void {
    while (this.segments[0] && this.segments[0].first + this.segments[0].count <= end) this.dropOldest();
  }

  /** Writes what is only in memory. Not during an `append`. */
  async save(): Promise<void> {
    for (const segment of this.segments.filter(({ records }) => records)) {
      if (segment.file === undefined) await this.write(segment);
      if (segment !== this.segments.at(-1) || segment.bytes >= segmentBytesMin) segment.records = undefined;
    }
  }

  /** Instead of `save`, where that fails. */
  freeMemory(): void {
    while (this.mustSave) this.dropOldest();
  }

  /** Stores a checkpoint with `write`, then removes the files that it has made obsolete. */
  async commit(write: () => Promise<void>): Promise<void> {
    const obsolete = [...this.obsolete];
    await this.withSpace(write);
    this.obsolete = this.obsolete.filter((file) => !obsolete.includes(file));
    for (const file of obsolete) await this.disk.remove(`${folder}/${file}`);
  }

  private async write(segment: Segment): Promise<void> {
    if (!this.segments.includes(segment)) return;
    const bytes = encodeSegment(segment.records ?? []);
    const file = `${segment.first}-${segment.count}-${bytes.length}`;
    await this.withSpace(() => this.disk.writeFile(`${folder}/${file}`, bytes));
    if (!this.segments.includes(segment)) {
      this.obsolete.push(file);
      return;
    }
    this.bytes += bytes.length - segment.bytes;
    segment.bytes = bytes.length;
    segment.file = file;
  }

  /** On a full disk, gives up the oldest files until `write` succeeds. Throws where there are none. */
  private async withSpace(write: () => Promise<void>): Promise<void> {
    for (;;) {
      try {
        return await write();
      } catch (error) {
        if (!(error instanceof DiskFullError)) throw error;
        const [oldest] = this.segments;
        // What is also in memory can wait there.
        if (this.obsolete.length === 0 && oldest && !oldest.records) this.dropOldest();
        const file = this.obsolete.shift();
        if (file === undefined) throw error;
        await this.disk.remove(`${folder}/${file}`);
      }
    }
  }

  private async readFile(segment: Segment): Promise<LogRecord[] | undefined> {
    const bytes = await this.disk.readFile(`${folder}/${segment.file}`);
    try {
      return decodeSegment(bytes ?? new Uint8Array());
    } catch (error) {
      if (!this.segments.includes(segment)) return undefined;
      this.logger.warn('damaged buffer file dropped', { file: segment.file, error });
      this.segments = this.segments.filter((other) => other !== segment);
      this.forget(segment);
      return undefined;
    }
  }

  private dropOldest(): void {
    this.forget(this.segments.shift() as Segment);
  }

  private forget({ bytes, file }: Segment): void {
    this.bytes -= bytes;
    if (file !== undefined) this.obsolete.push(file);
  }
}
