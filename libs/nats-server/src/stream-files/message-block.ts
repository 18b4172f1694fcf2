/**
 * nats-server's `N.blk` files, of streams and of Raft logs, from 2.9 on. A record has its length (4 bytes), sequence (8), time (8) and the length of
 * its subject (2), then the subject, with headers their length (4) and text, the data, and a checksum (8).
 */
import { type Checksum, checksumFor } from './highway-hash.ts';

const prefixBytes = 22;
const checksumBytes = 8;
const emptyRecordBytes = prefixBytes + checksumBytes;
const hasHeadersBit = 0x8000_0000;
/** In the last byte of the sequence. An erased record keeps its place, and a tombstone deletes an earlier one. */
const [erasedBit, tombstoneBit] = [0x80, 0x40];

export interface BlockRecord {
  readonly sequence: number;
  readonly isDeletion: boolean;
  readonly offset: number;
  readonly bytes: Buffer;
}

export interface BlockContents {
  /** All that are intact, also those after damage. */
  readonly records: readonly BlockRecord[];
  /** The offset of the first byte that belongs to no intact record. */
  readonly damagedAt: number | undefined;
  /** No intact record follows that byte, and the block ends as after an interrupted write: within a record, or with zeros that were never synced. */
  readonly interruption: 'torn' | 'zeros' | undefined;
}

export function blockChecksum(stream: string, block: number): Checksum {
  return checksumFor(`${stream}-${block}`);
}

/** The records before `verifiedBytes` are known to be intact. */
export function readBlock(data: Buffer, checksum: Checksum, verifiedBytes = 0): BlockContents {
  const records: BlockRecord[] = [];
  let damagedAt: number | undefined;
  for (let offset = 0; offset < data.length;) {
    const bytes = recordAt(data, offset);
    if (bytes && (offset < verifiedBytes || isIntact(bytes, checksum))) {
      const isDeletion = (bytes.readUInt8(11) & (erasedBit | tombstoneBit)) !== 0;
      records.push({ sequence: sequenceOf(bytes), isDeletion, offset, bytes });
      offset += bytes.length;
    } else {
      damagedAt ??= offset;
      offset++;
    }
  }
  const isLast = damagedAt !== undefined && damagedAt > (records.at(-1)?.offset ?? -1);
  return { records, damagedAt, interruption: isLast ? interruptionOf(data.subarray(damagedAt)) : undefined };
}

function interruptionOf(rest: Buffer): BlockContents['interruption'] {
  if (rest.subarray(-checksumBytes).every((byte) => byte === 0)) return 'zeros';
  return rest.length < prefixBytes || lengthAt(rest, 0) > rest.length ? 'torn' : undefined;
}

export function sequenceOf(record: Buffer): number {
  return record.readUIntLE(4, 6);
}

/** In nanoseconds. */
export function timeOf(record: Buffer): bigint {
  return record.readBigInt64LE(12);
}

/** Takes a sequence that has no event, as nats-server does when it skips one. It still lacks its checksum. */
export function erasedRecord(sequence: number, time: bigint): Buffer {
  const record = Buffer.alloc(emptyRecordBytes);
  record.writeUInt32LE(emptyRecordBytes, 0);
  record.writeUIntLE(sequence, 4, 6);
  record.writeUInt8(erasedBit, 11);
  record.writeBigInt64LE(time, 12);
  return record;
}

/** Of an event. */
export interface StoredFields {
  readonly sequence: number;
  readonly time: bigint;
  readonly subject: Buffer;
  readonly headers: Buffer;
  readonly data: Buffer;
}

/** It still lacks its checksum. */
export function eventRecord({ sequence, time, subject, headers, data }: StoredFields): Buffer {
  const headersLength = Buffer.alloc(headers.length > 0 ? 4 : 0);
  if (headers.length > 0) headersLength.writeUInt32LE(headers.length);
  const parts = [Buffer.alloc(prefixBytes), subject, headersLength, headers, data, Buffer.alloc(checksumBytes)];
  const record = Buffer.concat(parts);
  record.writeUInt32LE(record.length + (headers.length > 0 ? hasHeadersBit : 0), 0);
  record.writeUIntLE(sequence, 4, 6);
  record.writeBigInt64LE(time, 12);
  record.writeUInt16LE(subject.length, 20);
  return record;
}

/** Of a record without headers, as those of Raft logs are. */
export function dataOf(record: Buffer): Buffer {
  return record.subarray(subjectEnd(record), -checksumBytes);
}

/** Each block has its own key, so the records get new checksums. */
export function encodeBlock(records: readonly Buffer[], checksum: Checksum): Buffer {
  const block = Buffer.concat(records);
  let end = 0;
  for (const record of records) {
    end += record.length;
    block.writeBigUInt64LE(checksum(coveredBytes(record)), end - checksumBytes);
  }
  return block;
}

function lengthAt(data: Buffer, offset: number): number {
  return data.readUInt32LE(offset) % hasHeadersBit;
}

/** Cheap tests, since the search for the next record after damage tries every offset. */
function recordAt(data: Buffer, offset: number): Buffer | undefined {
  if (offset + emptyRecordBytes > data.length) return undefined;
  const length = lengthAt(data, offset);
  const fits = emptyRecordBytes + data.readUInt16LE(offset + 20) <= length && offset + length <= data.length;
  const hasSmallSequence = data.readUInt16LE(offset + 9) === 0 && data.readUInt8(offset + 11) % tombstoneBit === 0;
  return fits && hasSmallSequence ? data.subarray(offset, offset + length) : undefined;
}

function isIntact(record: Buffer, checksum: Checksum): boolean {
  return (
    hasWholeHeaders(record) && checksum(coveredBytes(record)) === record.readBigUInt64LE(record.length - checksumBytes)
  );
}

function hasHeaders(record: Buffer): boolean {
  return record.readUInt32LE(0) >= hasHeadersBit;
}

function subjectEnd(record: Buffer): number {
  return prefixBytes + record.readUInt16LE(20);
}

/** The checksum leaves out their length, but they end with their first empty line. */
function hasWholeHeaders(record: Buffer): boolean {
  if (!hasHeaders(record)) return true;
  const start = subjectEnd(record) + 4;
  return record.indexOf('\r\n\r\n', start) + 4 === start + record.readUInt32LE(start - 4);
}

function coveredBytes(record: Buffer): Buffer {
  const rest = record.subarray(subjectEnd(record) + (hasHeaders(record) ? 4 : 0), -checksumBytes);
  return Buffer.concat([record.subarray(4, 20), record.subarray(prefixBytes, subjectEnd(record)), rest]);
}
