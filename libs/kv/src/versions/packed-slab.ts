import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';

/** A read decompresses whole blocks. */
export const blockBytes = 32 * 1024;
const params = { [constants.ZSTD_c_compressionLevel]: 1 };

/** Larger than any result, so that zlib allocates one buffer, and than what Node takes from its buffer pool. */
const chunkSize = blockBytes + 1024;
const unpackedBlocksMax = 512;

/** The blocks that were decompressed last, in buffers that are reused. */
export class UnpackedBlocks {
  private readonly blocks = new Map<Uint8Array, Buffer>();

  /** Valid until the next call. */
  of(packed: Uint8Array): Buffer {
    const known = this.blocks.get(packed);
    if (known) return known;
    const [oldest] = this.blocks.size < unpackedBlocksMax ? [] : this.blocks;
    if (oldest) this.blocks.delete(oldest[0]);
    const block = oldest?.[1] ?? Buffer.allocUnsafeSlow(blockBytes);
    const result = zstdDecompressSync(packed, { chunkSize });
    block.set(result);
    free(result);
    this.blocks.set(packed, block);
    return block;
  }
}

/** zlib's objects, and their buffers with them, would last until a full garbage collection: gigabytes, when a snapshot reads the whole store. */
function free({ buffer }: Buffer): void {
  if (buffer.byteLength === chunkSize) (buffer as ArrayBuffer).transfer?.(0);
}

/** The compressed form of a slab that is no longer written to. */
export class PackedSlab {
  private readonly blocks: Uint8Array[] = [];

  constructor(private readonly unpacked: UnpackedBlocks) {}

  /** Compresses the next block of `bytes`. False once all are done. */
  packNext(bytes: Uint8Array): boolean {
    const from = this.blocks.length * blockBytes;
    const block = bytes.subarray(from, from + blockBytes);
    const result = zstdCompressSync(block, { params, chunkSize, pledgedSrcSize: block.length });
    this.blocks.push(new Uint8Array(result));
    free(result);
    return from + blockBytes < bytes.length;
  }

  /** A copy, so that the reader does not hold a whole block. */
  read(offset: number, length: number): Buffer {
    const data = Buffer.allocUnsafe(length);
    for (let done = 0; done < length;) {
      const packed = this.blocks[Math.floor((offset + done) / blockBytes)] as Uint8Array;
      done += this.unpacked.of(packed).copy(data, done, (offset + done) % blockBytes);
    }
    return data;
  }
}
