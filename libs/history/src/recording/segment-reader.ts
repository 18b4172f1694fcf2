import { registryv1 } from '@orrery/proto';
import type { Milliseconds } from '@orrery/runtime';
import { changesObject, type Event, isSelected } from '../events.ts';
import type { Selection } from '../history.ts';
import type { BlockCache } from './block-cache.ts';
import { blockBytes, decodeBlock } from './blocks.ts';
import { damaged, FrameKind, readPayload } from './frames.ts';
import { IndexCache } from './index-cache.ts';
import { isCount, recordCount, type Segment } from './segment.ts';
import {
  type BlockEntry,
  candidates,
  decodeIndex,
  indexBytes,
  OtherObjects,
  type SegmentIndex,
} from './segment-index.ts';

/** One query's access to a segment, which must not write a block meanwhile. The file is opened only if it is needed. Throws `HistoryError`. */
export class SegmentReader {
  private file: ReturnType<Segment['open']> | undefined;

  constructor(
    private readonly segment: Segment,
    private readonly indexCache = new IndexCache(),
    private readonly blockCache?: BlockCache,
  ) {}

  /** The last write of each object that existed at the revision, in batches. */
  async *objectsAt(revision: number, selection: Selection): AsyncGenerator<Event[]> {
    const index = await this.index();
    const end = this.recordAfter(revision);
    const records = candidates(index, selection, 0, end).filter((record) => (index.replacedBy[record] ?? 0) >= end);
    yield* this.events(index, records, selection);
  }

  /** In batches. `after` is exclusive, `upTo` inclusive. */
  async *changes(after: number, upTo: number, selection: Selection, newestFirst: boolean): AsyncGenerator<Event[]> {
    const index = await this.index();
    const records = candidates(index, selection, this.recordAfter(after), this.recordAfter(upTo));
    for await (const events of this.events(index, newestFirst ? records.reverse() : records, selection)) {
      yield events.filter(changesObject);
    }
  }

  /** The bytes of the records, which ascend, in batches. Each keeps its whole block in memory. */
  async *stored(records: readonly number[]): AsyncGenerator<Uint8Array[]> {
    for await (const { stored } of this.batches(await this.index(), records)) yield stored;
  }

  /** Of a revision behind the checkpoint. */
  async eventAt(revision: number): Promise<Event | undefined> {
    for await (const [event] of this.events(await this.index(), [this.recordAfter(revision - 1)], {})) return event;
    return undefined;
  }

  /** `undefined` where neither a change up to that revision nor the checkpoint is that old. */
  async revisionAt(timeMs: Milliseconds, upTo: number): Promise<number | undefined> {
    const { objectCount, first, unsealed } = this.segment;
    const end = this.recordAfter(upTo);
    const blocks = (await this.index()).blocks.filter(
      (entry) => entry.firstRecord >= objectCount && entry.firstRecord < end && entry.timeMs <= timeMs,
    );
    const isOldEnough = (record: Uint8Array): boolean => {
      const { revision, commitTimeMs } = this.decode(record);
      return revision <= upTo && commitTimeMs <= timeMs;
    };
    let found = unsealed?.pending.findLast(isOldEnough);
    for (let block = blocks.pop(); block && !found; block = blocks.pop())
      found = (await this.block(block)).findLast(isOldEnough);
    if (found) return this.decode(found).revision;
    return first.timeMs <= timeMs ? first.revision : undefined;
  }

  async index(): Promise<SegmentIndex> {
    const { segment } = this;
    const known = segment.unsealed?.index ?? this.indexCache.get(segment);
    if (known) return known;
    const bytes = indexBytes(segment.blockCount, recordCount(segment));
    const index = decodeIndex(await this.payload(FrameKind.index, segment.dataBytes, bytes), segment.blockCount);
    const fits = ({ offset, bytes }: BlockEntry) =>
      [offset, bytes].every(isCount) && offset + bytes <= segment.dataBytes;
    if (!index.blocks.every(fits)) throw damaged(segment.name, 'its index points outside of it');
    this.indexCache.add(segment, index);
    return index;
  }

  async close(): Promise<void> {
    // The query has thrown the error of a failed open.
    await this.file?.then(
      (file) => file.close(),
      () => undefined,
    );
  }

  private recordAfter(revision: number): number {
    const { first, last, objectCount } = this.segment;
    return objectCount + Math.min(Math.max(revision, first.revision), last.revision) - first.revision;
  }

  /** The selected ones, in one batch for each block. `records` ascend or descend. */
  private async *events(
    index: SegmentIndex,
    records: readonly number[],
    selection: Selection,
  ): AsyncGenerator<Event[]> {
    const others = new OtherObjects(index);
    for await (const { first, stored } of this.batches(index, records, others)) {
      const events: Event[] = [];
      for (const [at, record] of compacted(stored).entries()) {
        const event = this.decode(record);
        if (isSelected(event, selection)) events.push(event);
        else others.add(records[first + at] as number);
      }
      yield events;
    }
  }

  /** The bytes of `records`, from the position `first` on, for each block. Reads no block only for one of `others`. */
  private async *batches(index: SegmentIndex, records: readonly number[], others?: OtherObjects) {
    for (let next = 0; next < records.length;) {
      if (others?.includes(records[next] as number)) {
        next++;
        continue;
      }
      const block = await this.blockWith(index, records[next] as number);
      const [first, stored]: [number, Uint8Array[]] = [next, []];
      for (; next < records.length; next++) {
        const bytes = block.stored[(records[next] as number) - block.firstRecord];
        if (bytes === undefined) break;
        stored.push(bytes);
      }
      if (stored.length === 0) throw damaged(this.segment.name, 'a record of its index is missing');
      yield { first, stored };
    }
  }

  private async blockWith({ blocks, tags }: SegmentIndex, record: number) {
    const pending = this.segment.unsealed?.pending ?? [];
    const firstPending = tags.length - pending.length;
    const block = record < firstPending ? blocks.findLast(({ firstRecord }) => firstRecord <= record) : undefined;
    if (block === undefined) return { firstRecord: firstPending, stored: pending };
    return { firstRecord: block.firstRecord, stored: await this.block(block) };
  }

  private async block(entry: BlockEntry): Promise<readonly Uint8Array[]> {
    const cached = this.blockCache?.get(entry);
    if (cached) return cached;
    const records = await this.readBlock(entry);
    this.blockCache?.add(entry, records);
    return records;
  }

  private async readBlock({ offset, bytes }: BlockEntry): Promise<Uint8Array[]> {
    const payload = await this.payload(FrameKind.block, offset, bytes);
    try {
      return decodeBlock(payload);
    } catch (error) {
      throw damaged(this.segment.name, 'a block cannot be decompressed', error);
    }
  }

  private async payload(kind: FrameKind, offset: number, bytes: number): Promise<Buffer> {
    this.file ??= this.segment.open();
    const payload = await readPayload(await this.file, kind, offset, bytes);
    if (payload !== undefined) return payload;
    const { name, first, last } = this.segment;
    throw damaged(name, `wrong checksum between revisions ${first.revision} and ${last.revision}`);
  }

  private decode(record: Uint8Array): Event {
    try {
      return registryv1.Event.decode(record);
    } catch (error) {
      throw damaged(this.segment.name, 'a record cannot be decoded', error);
    }
  }
}

/** Records keep their whole block in memory, so a small part of one is copied. Into one buffer, since each adds to the next garbage collection. */
function compacted(records: readonly Uint8Array[]): readonly Uint8Array[] {
  if (records.reduce((sum, { length }) => sum + length, 0) >= blockBytes / 4) return records;
  const copy = Buffer.concat(records);
  let end = 0;
  return records.map(({ length }) => {
    end += length;
    return copy.subarray(end - length, end);
  });
}
