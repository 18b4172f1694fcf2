/** Of a record: its length (4 bytes, the top bit is a flag), its sequence (8, the top two bits mark deletions) and its time (8). */
const headerBytes = 20;
const tombstoneBit = 2 ** 62;

/** The message files of one replica. A server may change them at any time. */
export interface BlockFiles {
  numbers(): Promise<number[]>;
  /** Empty where the block is gone. */
  read(block: number, offset: number): Promise<Buffer>;
}

interface EventRecord {
  readonly block: number;
  readonly offset: number;
  readonly sequence: number;
  readonly time: bigint;
}

/** Reads which events a running server has appended to its replica, without verifying checksums. */
export class BlockFollower {
  private last: EventRecord | undefined;

  /** It begins with the newest `blocksMax` blocks, of up to 8 MB each. */
  constructor(
    private readonly files: BlockFiles,
    private readonly blocksMax: number,
  ) {}

  /** Of the newest event that it has read, or 0. */
  get lastSequence(): number {
    return this.last?.sequence ?? 0;
  }

  /** The events since the last call. Some may be repeated. */
  async next(): Promise<EventRecord[]> {
    const blocks = (await this.files.numbers()).sort((a, b) => a - b);
    // A repair numbers the blocks anew.
    if (this.last && !blocks.includes(this.last.block)) this.last = undefined;
    const from = this.last?.block ?? blocks.at(-this.blocksMax) ?? 0;
    const found: EventRecord[][] = [];
    for (const block of blocks.filter((one) => one >= from)) found.push(await this.newRecords(block));
    const records = found.flat();
    this.last = records.at(-1);
    return records;
  }

  private async newRecords(block: number): Promise<EventRecord[]> {
    const { last, files } = this;
    const read = async (offset: number) => recordsIn(await files.read(block, offset), block, offset);
    if (last?.block !== block) return read(0);
    const records = await read(last.offset);
    // Otherwise the server has compacted the block.
    return records[0]?.time === last.time ? records : read(0);
  }
}

/** Up to the first incomplete one. */
function recordsIn(data: Buffer, block: number, offset: number): EventRecord[] {
  const records: EventRecord[] = [];
  for (let at = 0; at + headerBytes <= data.length;) {
    const length = data.readUInt32LE(at) & 0x7fff_ffff;
    if (length < headerBytes || at + length > data.length) break;
    const sequence = Number(data.readBigInt64LE(at + 4));
    if (sequence > 0 && sequence < tombstoneBit)
      records.push({ block, offset: offset + at, sequence, time: data.readBigInt64LE(at + 12) });
    at += length;
  }
  return records;
}
