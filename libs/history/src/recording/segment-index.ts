import type { Milliseconds } from '@orrery/runtime';
import type { Selection } from '../history.ts';
import { encodeFrame, FrameKind, frameHeaderBytes, numbersOf } from './frames.ts';

export interface BlockEntry {
  /** From the start of the segment. */
  readonly offset: number;
  readonly bytes: number;
  readonly firstRecord: number;
  /** Of its earliest record. Clocks can go back, so that need not be the first. */
  readonly timeMs: Milliseconds;
}

/** Finds a segment's records without reading them. Records are numbered from 0: the checkpoint's objects, then one for each revision. */
export interface SegmentIndex {
  readonly blocks: readonly BlockEntry[];
  /** By record: `tagOf` its object. */
  readonly tags: ArrayLike<number>;
  /** By record: the record that replaces it, `notReplaced`, or itself where it is no object's state, like a deletion. */
  readonly replacedBy: ArrayLike<number>;
}

export const notReplaced = 0x3fff_ffff;

const fieldBits = { resource: 0x3fe0_0000, namespace: 0x001f_0000, name: 0x0000_ffff };
const blockEntryBytes = 4 * 8;

/** Hashes of resource, namespace and name, side by side in one small integer. Different objects can share a tag. */
export function tagOf({ resource = '', namespace = '', name = '' }: Selection): number {
  return (
    (hashOf(resource) & fieldBits.resource) |
    (hashOf(namespace) & fieldBits.namespace) |
    (hashOf(name) & fieldBits.name)
  );
}

/** The records from `from` up to, not including, `to` whose tags fit the selection. */
export function candidates({ tags }: SegmentIndex, selection: Selection, from: number, to: number): number[] {
  const bitsOf = (field: keyof typeof fieldBits) => (selection[field] === undefined ? 0 : fieldBits[field]);
  const mask = bitsOf('resource') | bitsOf('namespace') | bitsOf('name');
  const wanted = tagOf(selection) & mask;
  const records: number[] = [];
  for (let record = from; record < to; record++) if (((tags[record] as number) & mask) === wanted) records.push(record);
  return records;
}

/** Objects that only share a tag with the wanted ones. Once one record has shown that, the blocks of the object's other records need not be read. */
export class OtherObjects {
  private readonly records = new Set<number>();

  constructor(private readonly index: SegmentIndex) {}

  /** With the records that replace it. */
  add(record: number): void {
    for (let at = record; at !== notReplaced && !this.records.has(at); at = this.index.replacedBy[at] ?? notReplaced) {
      this.records.add(at);
    }
  }

  /** Finds older records too, if they are asked for from the newest to the oldest. */
  includes(record: number): boolean {
    if (this.records.has(this.index.replacedBy[record] ?? notReplaced)) this.records.add(record);
    return this.records.has(record);
  }
}

export function indexBytes(blocks: number, records: number): number {
  return frameHeaderBytes + blocks * blockEntryBytes + records * 8;
}

export function encodeIndex({ blocks, tags, replacedBy }: SegmentIndex): Buffer {
  const table = blocks.flatMap(({ offset, bytes, firstRecord, timeMs }) => [offset, bytes, firstRecord, timeMs]);
  return encodeFrame(FrameKind.index, Float64Array.from(table), new Uint32Array(tags), new Uint32Array(replacedBy));
}

export function decodeIndex(payload: Buffer, blockCount: number): SegmentIndex {
  const table = numbersOf(payload.subarray(0, blockCount * blockEntryBytes));
  const blocks = Array.from({ length: blockCount }, (_, block) => {
    const field = (at: number) => table[block * 4 + at] as number;
    return { offset: field(0), bytes: field(1), firstRecord: field(2), timeMs: field(3) };
  });
  const columns = new Uint32Array(new Uint8Array(payload.subarray(table.byteLength)).buffer);
  return { blocks, tags: columns.subarray(0, columns.length / 2), replacedBy: columns.subarray(columns.length / 2) };
}

/** FNV-1a. It is part of the file format. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash ^ (hash >>> 15);
}
