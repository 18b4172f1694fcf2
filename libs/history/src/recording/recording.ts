import { type Disk, type DiskFile, type Host, invariant, type Milliseconds } from '@orrery/runtime';
import type { Event } from '../events.ts';
import type { Moment } from '../history.ts';
import { OperationFiles } from '../operations/operation-files.ts';
import { RequestLogFile } from '../requests/request-log-file.ts';
import { readSummary, type Segment, type SegmentSummary, sealedBytes } from './segment.ts';
import { SegmentAges } from './segment-ages.ts';
import { SegmentHistory } from './segment-history.ts';
import { SegmentWriter, type State } from './segment-writer.ts';

/** The oldest segments are removed beyond either limit. A segment grows to twice its checkpoint, so a checkpoint may have half of `bytesMax`. */
export interface Retention {
  readonly bytesMax: number;
  /** In real time. */
  readonly ageMaxMs: Milliseconds;
}

/** On the recorder's disk. It names the format, so that another release can keep its files beside these. */
export const segmentDirectory = 'history-v1';
/** Retention removes at most this part of a recording at once. */
const segmentsMin = 8;
/** A block stays cached for at least this long after a query, unless the cache is full. */
const blockIdleMs: Milliseconds = 10_000;

export function isSegmentFile(name: string): boolean {
  return /^\d{10}\.segment$/.test(name);
}

/**
 * The recorder's directory: one file for each segment, of which only the newest is not sealed. Queries and `flush` may overlap with anything; the other
 * methods are for one writer. After a failed write, such as `DiskFullError`, `maintain` tries again. After `CheckpointTooLargeError`, only a
 * `checkpoint` of fewer objects continues it.
 */
export class Recording extends SegmentHistory {
  private active: { readonly writer: SegmentWriter; readonly file: DiskFile } | undefined;
  private fileNumber = 0;
  private nextEvictionMs: Milliseconds = 0;
  private readonly disk: Disk;
  private readonly ages: SegmentAges;

  constructor(
    private readonly host: Pick<Host, 'disk' | 'clock' | 'real' | 'logger'>,
    private readonly retention: Retention,
    private readonly operationFiles = new OperationFiles(host.disk),
    readonly requestFile = new RequestLogFile(host.disk),
  ) {
    super([], operationFiles, requestFile);
    this.disk = host.disk;
    this.ages = new SegmentAges(host);
  }

  /** `undefined` until the first checkpoint. */
  get last(): Moment | undefined {
    return this.segments.at(-1)?.last;
  }

  /** On disk. */
  get bytes(): number {
    return this.segments.reduce((sum, segment) => sum + sealedBytes(segment), 0);
  }

  /** Reads the newest segment, and the summaries of the others. Removes files that it cannot read. */
  open(): Promise<void> {
    return this.exclusively(async () => {
      await this.release();
      const names = (await this.disk.list(segmentDirectory)).filter(isSegmentFile);
      this.fileNumber = Number.parseInt(names.at(-1) ?? '0', 10);
      const found: Segment[] = [];
      for (const path of names.reverse().map((name) => `${segmentDirectory}/${name}`)) {
        const segment = await (this.active ? this.openSealed(path) : this.openNewest(path));
        if (segment && segment.last.revision <= (found.at(-1)?.first.revision ?? segment.last.revision)) {
          found.push(segment);
          continue;
        }
        this.host.logger.warn('removing an incomplete or damaged segment of the recording', { path });
        await this.disk.remove(path);
      }
      this.segments.push(...found.reverse());
      await this.ages.open(this.segments);
    });
  }

  /** Continues from this state, which is not older than `last`. The revisions in between become a gap. */
  checkpoint(moment: Moment, objects: State): Promise<void> {
    invariant(moment.revision >= (this.last?.revision ?? 0), `a checkpoint at ${moment.revision} goes back`);
    return this.exclusively(() => this.startSegment(moment, objects));
  }

  /** Adds the revision after `last`, in memory. Returns whether `maintain` is due before the next one. */
  add(event: Event): boolean {
    invariant(this.active !== undefined, 'a recording begins with a checkpoint');
    const { writer } = this.active;
    writer.add(event);
    return writer.hasFullBlock || this.isComplete(writer);
  }

  /** Writes what was added, without fsync, applies retention, and frees the cached blocks of past queries. */
  flush(): Promise<void> {
    return this.exclusively(async () => {
      this.evictIdleBlocks();
      await this.applyRetention();
      await this.active?.writer.flush();
    });
  }

  /** Flushes, and starts the next segment when it is time. */
  async maintain(): Promise<void> {
    await this.flush();
    const writer = this.active?.writer;
    if (writer && this.isComplete(writer)) await this.checkpoint(writer.last, writer);
  }

  /** Removes everything, oldest first, so that an interruption leaves a valid recording. */
  clear(): Promise<void> {
    return this.exclusively(async () => {
      while (this.segments.length > 1) await this.removeOldest();
      const path = this.active?.writer.name;
      await this.release();
      if (path !== undefined) await this.disk.remove(path);
    });
  }

  /** For a store with another past, in which their revisions mean something else. */
  async clearOperations(): Promise<void> {
    for (const id of await this.operationFiles.ids()) await this.operationFiles.remove(id);
  }

  /** Does not flush. */
  close(): Promise<void> {
    return this.exclusively(() => this.release());
  }

  private isComplete(writer: SegmentWriter): boolean {
    const { isFull, dataBytes, checkpointBytes } = writer;
    const { bytesMax, ageMaxMs } = this.retention;
    const isLarge = dataBytes - checkpointBytes >= Math.max(bytesMax / segmentsMin, checkpointBytes);
    const isOld =
      writer.last.revision > writer.first.revision && this.ages.durationOf(writer) >= ageMaxMs / segmentsMin;
    return isFull || isLarge || isOld;
  }

  /** Each file is synced before the next one exists, so a power cut can tear only the newest. */
  private async startSegment({ revision, timeMs }: Moment, objects: State): Promise<void> {
    const previous = this.active;
    const summary = await previous?.writer.seal();
    await previous?.file.sync();
    const path = `${segmentDirectory}/${String(this.fileNumber + 1).padStart(10, '0')}.segment`;
    const file = await this.disk.open(path);
    try {
      await file.truncate(0);
      const moment = { revision, timeMs: Math.trunc(timeMs) };
      const writer = await SegmentWriter.create(path, file, moment, objects, this.retention.bytesMax / 2);
      await file.sync();
      this.active = { writer, file };
    } catch (error) {
      await file.close();
      await this.disk.remove(path);
      throw error;
    }
    this.fileNumber++;
    if (previous && summary) this.segments.splice(-1, 1, this.sealed(previous.writer.name, summary));
    this.segments.push(this.active.writer);
    await previous?.file.close();
    await this.ages.noteNewest(this.segments);
    await this.applyRetention();
  }

  private evictIdleBlocks(): void {
    const nowMs = this.host.clock.monotonic();
    if (nowMs < this.nextEvictionMs) return;
    this.nextEvictionMs = nowMs + blockIdleMs;
    this.blockCache.evictUnused();
  }

  private async applyRetention(): Promise<void> {
    const { bytesMax, ageMaxMs } = this.retention;
    const isExpired = ([oldest, next]: Segment[]) => oldest && next && this.ages.ageOf(oldest, next) > ageMaxMs;
    while (this.segments.length > 1 && (this.bytes > bytesMax || isExpired(this.segments))) await this.removeOldest();
  }

  private async removeOldest(): Promise<void> {
    await this.disk.remove((this.segments[0] as Segment).name);
    this.segments.shift();
  }

  private async openNewest(path: string): Promise<Segment | undefined> {
    const file = await this.disk.open(path);
    try {
      const writer = await SegmentWriter.recover(path, file);
      this.active = writer && { writer, file };
      return writer;
    } finally {
      if (!this.active) await file.close();
    }
  }

  private async openSealed(path: string): Promise<Segment | undefined> {
    const file = await this.disk.open(path);
    try {
      const summary = await readSummary(file, file.size);
      return summary && this.sealed(path, summary);
    } finally {
      await file.close();
    }
  }

  private sealed(path: string, summary: SegmentSummary): Segment {
    return { ...summary, name: path, open: () => this.disk.open(path) };
  }

  private async release(): Promise<void> {
    const file = this.active?.file;
    this.active = undefined;
    this.segments.length = 0;
    await file?.close();
  }
}
