import { type Disk, type DiskFile, DiskFullError, type Logger } from '@orrery/runtime';
import type { Delivery } from '../destinations/destination.ts';
import type { LogRecord } from '../records/log-record.ts';
import { type Block, decodeBlocks, encodeBlocks } from './block.ts';

const folder = 'recent';
const segmentBytesMax = 1024 * 1024;
/** So that an eviction takes only a small part of a small store. */
const segmentsMin = 8;

/** A file of blocks. Positions count the bytes that the store has ever taken; a file is named after its first. */
export interface Segment {
  readonly start: number;
  end: number;
  /** The latest time in it, once a search has read it whole. */
  last?: string | undefined;
}

/** A node's newest lines on disk, within `bytesMax`: the oldest segment is evicted first. */
export class RecentStore {
  private readonly kept: Segment[] = [];
  private readonly listeners = new Set<() => void>();
  /** Of the last segment. */
  private file: DiskFile | undefined;
  private opened: Promise<void> | undefined;

  constructor(
    private readonly disk: Disk,
    private readonly bytesMax: number,
    private readonly logger?: Logger,
  ) {}

  /** Oldest first, as they are now. */
  async segments(): Promise<Segment[]> {
    await this.open();
    return [...this.kept];
  }

  /** The position behind the last stored line. */
  get end(): number {
    return this.kept.at(-1)?.end ?? 0;
  }

  async send(records: readonly LogRecord[]): Promise<Delivery> {
    await this.open();
    const segmentBytes = Math.min(segmentBytesMax, this.bytesMax / segmentsMin);
    let [pending, bytes] = [[] as Buffer[], 0];
    for (const block of encodeBlocks(records)) {
      pending.push(block);
      bytes += block.length;
      if (bytes + (this.file?.size ?? 0) < segmentBytes) continue;
      await this.append(Buffer.concat(pending));
      await this.close();
      [pending, bytes] = [[], 0];
    }
    if (bytes > 0) await this.append(Buffer.concat(pending));
    return {};
  }

  /** The blocks between two positions of a segment; `undefined` where it has been evicted. */
  async read(segment: Segment, from: number, to: number): Promise<Block[] | undefined> {
    const { file } = this;
    // A follower reads only what is new. The file may be closed meanwhile.
    if (file && segment === this.kept.at(-1)) {
      const part = await file.read(from - segment.start, to - from).catch(() => undefined);
      if (part) return decodeBlocks(part, from);
    }
    const whole = await this.disk.readFile(pathOf(segment));
    return whole && decodeBlocks(whole.subarray(from - segment.start, to - segment.start), from);
  }

  /** Resolves when the store has grown beyond `position`, or `signal` aborts. */
  grown(position: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      if (this.end > position || signal.aborted) return resolve();
      const wake = (): void => {
        this.listeners.delete(wake);
        signal.removeEventListener('abort', wake);
        resolve();
      };
      this.listeners.add(wake);
      signal.addEventListener('abort', wake);
    });
  }

  stop(): Promise<void> {
    return this.close();
  }

  /** Ends the present segment. */
  private async close(): Promise<void> {
    const { file } = this;
    this.file = undefined;
    await file?.close();
  }

  private open(): Promise<void> {
    this.opened ??= this.load().catch((error: unknown) => {
      this.opened = undefined;
      throw error;
    });
    return this.opened;
  }

  private async load(): Promise<void> {
    const names = (await this.disk.list(folder)).filter((name) => /^\d{16}\.log$/.test(name));
    const starts = names.map((name) => Number.parseInt(name, 10));
    const found = starts.map((start, at) => ({ start, end: starts[at + 1] ?? start }));
    const last = found.at(-1);
    if (last) {
      const file = await this.disk.open(pathOf(last));
      const whole = (await file.read(0, file.size)).lastIndexOf(10) + 1;
      if (whole < file.size) await file.truncate(whole);
      last.end = last.start + whole;
      this.file = file;
    }
    this.kept.splice(0, this.kept.length, ...found);
    await this.evict(this.bytesMax);
  }

  private async append(data: Uint8Array): Promise<void> {
    await this.evict(this.bytesMax - data.length);
    const file = this.file ?? (await this.newSegment());
    const segment = this.kept.at(-1) as Segment;
    try {
      await file.append(data);
      await file.sync();
    } catch (error) {
      // What follows must not continue a torn block.
      await this.close();
      if (error instanceof DiskFullError) await this.makeRoom();
      throw error;
    }
    segment.end += data.length;
    segment.last = undefined;
    for (const wake of [...this.listeners]) wake();
  }

  /** Gives up the older half, but not the newest segments: a disk that stays full would otherwise cost all lines, and gain nothing. */
  private async makeRoom(): Promise<void> {
    const start = this.kept[0]?.start ?? 0;
    await this.evict(Math.max((this.end - start) / 2, 2 * segmentBytesMax));
    const bytes = (this.kept[0]?.start ?? 0) - start;
    if (bytes > 0) this.logger?.warn('disk full, oldest searchable logs removed', { bytes });
  }

  private async newSegment(): Promise<DiskFile> {
    const segment = { start: this.end, end: this.end };
    const file = await this.disk.open(pathOf(segment));
    if (file.size > 0) await file.truncate(0);
    if (this.kept.at(-1)?.start !== segment.start) this.kept.push(segment);
    this.file = file;
    return file;
  }

  /** The last segment stays: it holds the position. */
  private async evict(bytesMax: number): Promise<void> {
    for (let [oldest] = this.kept; oldest && this.kept.length > 1; [oldest] = this.kept) {
      if (this.end - oldest.start <= bytesMax) return;
      await this.disk.remove(pathOf(oldest));
      this.kept.shift();
    }
  }
}

function pathOf({ start }: Segment): string {
  return `${folder}/${String(start).padStart(16, '0')}.log`;
}
