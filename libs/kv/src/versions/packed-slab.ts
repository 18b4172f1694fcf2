import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import type { BoundedMap } from '@orrery/runtime';

/** A read decompresses whole blocks. */
export const blockBytes = 32 * 1024;
const params = { [constants.BROTLI_PARAM_QUALITY]: 1 };

/** Recently read blocks, by their compressed form. */
export type UnpackedBlocks = BoundedMap<Uint8Array, Buffer>;

/** The compressed form of a slab that is no longer written to. */
export class PackedSlab {
  private readonly blocks: Uint8Array[] = [];

  constructor(private readonly unpacked: UnpackedBlocks) {}

  /** Compresses the next block of `bytes`. False once all are done. */
  packNext(bytes: Uint8Array): boolean {
    const from = this.blocks.length * blockBytes;
    // A copy: zlib's result is a view of a larger buffer.
    this.blocks.push(new Uint8Array(brotliCompressSync(bytes.subarray(from, from + blockBytes), { params })));
    return from + blockBytes < bytes.length;
  }

  /** A copy, so that the reader does not hold a whole block. */
  read(offset: number, length: number): Buffer {
    const data = Buffer.allocUnsafe(length);
    for (let done = 0; done < length; ) {
      const packed = this.blocks[Math.floor((offset + done) / blockBytes)] as Uint8Array;
      const block = this.unpacked.useOrCreate(packed, () =>
        brotliDecompressSync(packed, { chunkSize: blockBytes + 1 }),
      );
      done += block.copy(data, done, (offset + done) % blockBytes);
    }
    return data;
  }
}
