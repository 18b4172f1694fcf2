import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import { encodeFrame, FrameKind } from './frames.ts';

/** A block is written once its records have this size. It is the unit of compression, and of reading. */
export const blockBytes = 256 * 1024;
/** Above a full block plus the largest message of the bus. */
const blockBytesMax = 16 * 1024 * 1024;
/** A full block with the record that filled it, unless that is unusually large. */
const chunkBytes = blockBytes + 16 * 1024;
const lengthBytes = 4;

/** Versions of objects resemble each other so much that a fast level is enough. */
const compression = { params: { [constants.BROTLI_PARAM_QUALITY]: 1 } };

/** A frame of records, each behind its length, compressed together. */
export function encodeBlock(records: readonly Uint8Array[]): Buffer {
  const plain = Buffer.allocUnsafe(records.reduce((sum, { length }) => sum + lengthBytes + length, 0));
  let at = 0;
  for (const record of records) {
    at = plain.writeUInt32LE(record.length, at);
    plain.set(record, at);
    at += record.length;
  }
  return encodeFrame(FrameKind.block, brotliCompressSync(plain, compression));
}

/** The records share one buffer. Throws where the payload is not a block. */
export function decodeBlock(payload: Uint8Array): Buffer[] {
  const output = brotliDecompressSync(payload, { maxOutputLength: blockBytesMax, chunkSize: chunkBytes });
  // An idle cluster writes small blocks, and each would keep a whole chunk in memory.
  const plain = output.length < blockBytes / 2 ? Buffer.from(output) : output;
  const records: Buffer[] = [];
  for (let at = 0; at < plain.length;) {
    const start = at + lengthBytes;
    at = start + plain.readUInt32LE(at);
    if (at > plain.length) throw new RangeError('a record is longer than its block');
    records.push(plain.subarray(start, at));
  }
  return records;
}
