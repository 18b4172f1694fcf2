import { encodeMessage, registryv1 } from '@orrery/proto';
import { type DiskFile, invariant } from '@orrery/runtime';
import { changesObject, type Event, isDeletion, keyOf } from '../events.ts';
import type { Moment } from '../history.ts';
import { blockBytes, decodeBlock, encodeBlock } from './blocks.ts';
import { encodeFrame, FrameKind, frameHeaderBytes, numbersOf, readFrames } from './frames.ts';
import { encodeSummary, type Segment, type SegmentSummary } from './segment.ts';
import { type BlockEntry, encodeIndex, notReplaced, tagOf } from './segment-index.ts';
import { SegmentReader } from './segment-reader.ts';

export type SegmentFile = Pick<DiskFile, 'size' | 'read' | 'append' | 'truncate'>;
export type EventBatches = AsyncIterable<readonly Event[]> | Iterable<readonly Event[]>;
/** The objects of a checkpoint: as given, or those at the end of another segment. */
export type State = EventBatches | SegmentWriter;

/** A query reads at most one segment's changes. These limits grow with the checkpoint, so that copying it stays a fraction of the work. */
const changesMax = 32_768;
const changeBytesMax = 32 * 1024 * 1024;
const changesPerObject = 3;

/** The objects alone need more than a segment's share of the recording. */
export class CheckpointTooLargeError extends Error {
  override readonly name = 'CheckpointTooLargeError';
  constructor(readonly bytesMax: number) {
    super(`a checkpoint needs more than ${bytesMax} bytes`);
  }
}

const nothing = new Uint8Array(0);

/** The segment at the end of a file. A failed write loses nothing and may be repeated. Only `add` may overlap with another call. */
export class SegmentWriter implements Segment {
  first: Moment = { revision: 0, timeMs: 0 };
  last = this.first;
  objectCount = 0;
  dataBytes = 0;
  /** On disk. */
  checkpointBytes = 0;
  readonly unsealed = {
    index: { blocks: [] as BlockEntry[], tags: [] as number[], replacedBy: [] as number[] },
    pending: [] as Uint8Array[],
  };
  /** The record of each object that exists, by key. */
  private readonly current = new Map<string, number>();
  private readonly pendingTimes: number[] = [];
  /** Sizes of records before compression: all, those of the checkpoint, and those in blocks. */
  private readonly plainBytes = { all: 0, checkpoint: 0, written: 0 };

  /** While the checkpoint is written. */
  private bytesMax = Number.POSITIVE_INFINITY;

  private constructor(
    readonly name: string,
    private readonly file: SegmentFile,
    private readonly start: number,
  ) {}

  /** Appends a checkpoint to the file. Throws `CheckpointTooLargeError` before it exceeds `bytesMax`. */
  static async create(
    name: string,
    file: SegmentFile,
    moment: Moment,
    state: State,
    bytesMax = Number.POSITIVE_INFINITY,
  ): Promise<SegmentWriter> {
    const writer = new SegmentWriter(name, file, file.size);
    writer.bytesMax = bytesMax;
    await (state instanceof SegmentWriter ? writer.copyObjects(state) : writer.addObjects(state));
    await writer.flush();
    await writer.write(encodeFrame(FrameKind.checkpoint, Float64Array.of(moment.revision, moment.timeMs)));
    writer.endCheckpoint(moment);
    return writer;
  }

  /** Reads a file up to its first bad frame or its seal; the next write cuts that off. `undefined` without a complete checkpoint. */
  static async recover(name: string, file: SegmentFile): Promise<SegmentWriter | undefined> {
    const writer = new SegmentWriter(name, file, 0);
    let hasCheckpoint = false;
    for await (const frames of readFrames(file, file.size)) {
      for (const { kind, payload } of frames) {
        const frameBytes = frameHeaderBytes + payload.length;
        if (kind === FrameKind.checkpoint) {
          const [revision = 0, timeMs = 0] = numbersOf(payload);
          writer.dataBytes += frameBytes;
          writer.endCheckpoint({ revision, timeMs });
          hasCheckpoint = true;
        } else if (kind === FrameKind.block) writer.recoverBlock(payload, frameBytes);
        else return hasCheckpoint ? writer : undefined;
      }
    }
    return hasCheckpoint ? writer : undefined;
  }

  get blockCount(): number {
    return this.unsealed.index.blocks.length;
  }

  get hasFullBlock(): boolean {
    return this.plainBytes.all - this.plainBytes.written >= blockBytes;
  }

  get isFull(): boolean {
    const { all, checkpoint } = this.plainBytes;
    return (
      this.last.revision - this.first.revision >= Math.max(changesMax, changesPerObject * this.objectCount) ||
      all - checkpoint >= Math.max(changeBytesMax, changesPerObject * checkpoint)
    );
  }

  async open() {
    const read = (offset: number, length: number) => this.file.read(this.start + offset, length);
    return { read, close: async () => undefined };
  }

  /** In memory, until `flush`. */
  add(event: Event): void {
    invariant(event.revision === this.last.revision + 1, `revision ${event.revision} after ${this.last.revision}`);
    this.addRecord(event);
    this.last = { revision: event.revision, timeMs: event.commitTimeMs };
  }

  async flush(): Promise<void> {
    const { pending, index } = this.unsealed;
    const count = pending.length;
    if (count === 0) return;
    const [frame, written] = [encodeBlock(pending), this.plainBytes.all];
    const block = { offset: this.dataBytes, bytes: frame.length, firstRecord: index.tags.length - count };
    await this.write(frame);
    pending.splice(0, count);
    index.blocks.push({ ...block, timeMs: this.pendingTimes.splice(0, count).reduce((a, b) => Math.min(a, b)) });
    this.plainBytes.written = written;
  }

  /** Appends index and summary. A later `flush` removes them again. */
  async seal(): Promise<SegmentSummary> {
    await this.flush();
    const { first, last, objectCount, blockCount, dataBytes } = this;
    const summary = { first, last, objectCount, blockCount, dataBytes };
    await this.cutTail();
    await this.file.append(Buffer.concat([encodeIndex(this.unsealed.index), encodeSummary(summary)]));
    return summary;
  }

  private async addObjects(objects: EventBatches): Promise<void> {
    for await (const batch of objects) {
      for (const event of batch) {
        this.addRecord({ ...event, cause: undefined });
        if (this.hasFullBlock) await this.flush();
      }
    }
  }

  /** Without decoding them, which in a large cluster takes seconds, on a thread that may be the API server's too. */
  private async copyObjects(source: SegmentWriter): Promise<void> {
    const objects = [...source.current].sort(([, a], [, b]) => a - b);
    const { pending, index } = this.unsealed;
    for await (const batch of new SegmentReader(source).stored(objects.map(([, record]) => record))) {
      for (const bytes of batch) {
        const [key, record] = objects[index.tags.length] as [string, number];
        this.current.set(key, index.tags.length);
        index.tags.push(source.unsealed.index.tags[record] as number);
        index.replacedBy.push(notReplaced);
        pending.push(bytes);
        this.pendingTimes.push(0);
        this.plainBytes.all += bytes.length;
        if (this.hasFullBlock) await this.flush();
      }
    }
  }

  private addRecord(event: Event): void {
    const record = encodeMessage(registryv1.Event, { ...event, previous: nothing });
    this.unsealed.pending.push(record);
    this.pendingTimes.push(event.commitTimeMs);
    this.indexRecord(event, record.length);
  }

  private indexRecord(event: Event, bytes: number): void {
    const { tags, replacedBy } = this.unsealed.index;
    const record = tags.length;
    const exists = changesObject(event) && !isDeletion(event);
    const key = keyOf(event);
    const replaced = this.current.get(key);
    if (replaced !== undefined) replacedBy[replaced] = record;
    if (exists) this.current.set(key, record);
    else this.current.delete(key);
    tags.push(tagOf(event));
    replacedBy.push(exists ? notReplaced : record);
    this.plainBytes.all += bytes;
  }

  private endCheckpoint(moment: Moment): void {
    this.first = moment;
    this.last = moment;
    this.objectCount = this.unsealed.index.tags.length;
    this.checkpointBytes = this.dataBytes;
    this.bytesMax = Number.POSITIVE_INFINITY;
    this.plainBytes.checkpoint = this.plainBytes.all;
  }

  private recoverBlock(payload: Uint8Array, bytes: number): void {
    const { blocks, tags } = this.unsealed.index;
    const block = { offset: this.dataBytes, bytes, firstRecord: tags.length, timeMs: Number.POSITIVE_INFINITY };
    for (const record of decodeBlock(payload)) {
      const event = registryv1.Event.decode(record);
      this.indexRecord(event, record.length);
      this.last = { revision: event.revision, timeMs: event.commitTimeMs };
      block.timeMs = Math.min(block.timeMs, event.commitTimeMs);
    }
    blocks.push(block);
    this.dataBytes += bytes;
    this.plainBytes.written = this.plainBytes.all;
  }

  private async write(frame: Uint8Array): Promise<void> {
    if (this.dataBytes + frame.length > this.bytesMax) throw new CheckpointTooLargeError(this.bytesMax);
    await this.cutTail();
    await this.file.append(frame);
    this.dataBytes += frame.length;
  }

  /** What a crash, a failed write or a seal has left behind the data. */
  private async cutTail(): Promise<void> {
    if (this.file.size > this.start + this.dataBytes) await this.file.truncate(this.start + this.dataBytes);
  }
}
