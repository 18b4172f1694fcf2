import { crc32 } from 'node:zlib';
import type { Disk } from '@orrery/runtime';
import { type BlockContents, blockChecksum, readBlock } from './message-block.ts';
import { blockNumbers } from './store-paths.ts';

/** Errors that say something about the file. Any other must not pass for damage. */
const damageCodes = ['EIO', 'EISDIR', 'ENOTDIR', 'EBADMSG', 'EUCLEAN'];

/** Empty where it is missing; one byte of garbage where the disk cannot read it. */
export async function readStoredFile(disk: Disk, path: string): Promise<Buffer> {
  const data = await disk
    .readFile(path)
    .catch((error: NodeJS.ErrnoException) =>
      damageCodes.includes(error.code ?? '') ? Buffer.alloc(1) : Promise.reject(error),
    );
  return data ? Buffer.from(data.buffer, data.byteOffset, data.length) : Buffer.alloc(0);
}

/** A file in place of a directory has no entries. */
export function listStored(disk: Disk, path: string): Promise<string[]> {
  return disk
    .list(path)
    .catch((error: NodeJS.ErrnoException) => (error.code === 'ENOTDIR' ? [] : Promise.reject(error)));
}

/** The `msgs` directory of a stream or a Raft group. Its server may change it at any time. */
export class BlockDirectory {
  /** The intact beginning of each block. A CRC shows much faster than the records' checksums that it has not changed. */
  private readonly verified = new Map<number, { readonly bytes: number; readonly crc: number }>();

  /** `name`: of the stream or the group. */
  constructor(
    private readonly disk: Disk,
    readonly path: string,
    private readonly name: string,
  ) {}

  /** Ascending. */
  async numbers(): Promise<number[]> {
    const numbers = blockNumbers(await listStored(this.disk, this.path));
    for (const block of this.verified.keys()) if (!numbers.includes(block)) this.verified.delete(block);
    return numbers;
  }

  async read(block: number): Promise<BlockContents & { readonly size: number }> {
    const data = await readStoredFile(this.disk, `${this.path}/${block}.blk`);
    const { bytes = 0, crc = 0 } = this.verified.get(block) ?? {};
    const isUnchanged = bytes <= data.length && crc32(data.subarray(0, bytes)) === crc;
    const contents = readBlock(data, blockChecksum(this.name, block), isUnchanged ? bytes : 0);
    const intact = data.subarray(0, contents.damagedAt);
    if (!isUnchanged || intact.length !== bytes) this.verified.set(block, { bytes: intact.length, crc: crc32(intact) });
    return { ...contents, size: data.length };
  }
}
