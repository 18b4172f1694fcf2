import type { BlockEntry } from './segment-index.ts';

/** Room for the blocks that a diagnosis of several thousand pods reads. */
const defaultBytesMax = 256 * 1024 * 1024;

interface CachedBlock {
  readonly records: readonly Uint8Array[];
  readonly bytes: number;
  /** Since the last `evictUnused`. */
  isUsed: boolean;
}

/**
 * Decompressed blocks, which the queries of one diagnosis read again and again. When it is full, the least recently used are evicted.
 * The key is the index's own entry, so a segment that was reopened or replaced never finds the blocks of its predecessor.
 */
export class BlockCache {
  /** The least recently used first. */
  private readonly blocks = new Map<BlockEntry, CachedBlock>();
  private bytes = 0;

  constructor(private readonly bytesMax = defaultBytesMax) {}

  get(entry: BlockEntry): readonly Uint8Array[] | undefined {
    const block = this.blocks.get(entry);
    if (!block) return undefined;
    block.isUsed = true;
    this.blocks.delete(entry);
    this.blocks.set(entry, block);
    return block.records;
  }

  /** For a block that `get` did not find. Its records share one buffer. */
  add(entry: BlockEntry, records: readonly Uint8Array[]): void {
    const bytes = records[0]?.buffer.byteLength ?? 0;
    this.blocks.set(entry, { records, bytes, isUsed: true });
    this.bytes += bytes;
    for (const [oldest, block] of this.blocks) {
      if (this.bytes <= this.bytesMax) return;
      this.evict(oldest, block);
    }
  }

  /** Evicts the blocks that no query has used since the last call. */
  evictUnused(): void {
    for (const [entry, block] of this.blocks) {
      if (block.isUsed) block.isUsed = false;
      else this.evict(entry, block);
    }
  }

  private evict(entry: BlockEntry, { bytes }: CachedBlock): void {
    this.blocks.delete(entry);
    this.bytes -= bytes;
  }
}
