import { varintBytes, writeVarint } from '../versions/key-value-record.ts';

/** The bytes of an answer that repeats `KeyValue`: what stands before, each record as a field with this number (at most 15), what stands behind. */
export function encodeRecords(
  before: Uint8Array,
  field: number,
  records: readonly Uint8Array[],
  behind: Uint8Array,
): Uint8Array {
  const bytes = Buffer.allocUnsafe(before.length + recordFieldsBytes(records) + behind.length);
  bytes.set(before);
  let at = before.length;
  for (const record of records) {
    bytes[at++] = (field << 3) | LENGTH_DELIMITED;
    at = writeVarint(bytes, at, record.length);
    bytes.set(record, at);
    at += record.length;
  }
  bytes.set(behind, at);
  return bytes;
}

/** Bytes of the records as fields. */
export function recordFieldsBytes(records: readonly Uint8Array[]): number {
  let bytes = 0;
  for (const { length } of records) bytes += 1 + varintBytes(length) + length;
  return bytes;
}

/** The head of a field that holds `length` bytes. */
export function fieldHead(field: number, length: number): Uint8Array {
  const head = Buffer.allocUnsafe(1 + varintBytes(length));
  head[0] = (field << 3) | LENGTH_DELIMITED;
  writeVarint(head, 1, length);
  return head;
}

const LENGTH_DELIMITED = 2;
