/** Of a record: its length (4 bytes, the top bit is a flag), its sequence (8, the top bit marks an erased one) and its time (8). */
const headerBytes = 20;
/** An audit begins with a replica's newest blocks, of up to 8 MB each. */
const blocksMax = 8;
/** Events that are remembered for a replica that is behind. */
const rememberedMax = 1_000_000;

/** The message files of one replica. A server may change them at any time. */
export interface BlockFiles {
  numbers(): Promise<number[]>;
  /** Empty where the block is gone. */
  read(block: number, offset: number): Promise<Buffer>;
}

interface BlockRecord {
  readonly block: number;
  readonly offset: number;
  readonly sequence: number;
  readonly time: bigint;
}

/**
 * Compares the replicas of one stream on nats-server 2.9, event by event. They can store different events under one sequence and then agree again,
 * which no API of that version shows. Each call reads only what is new.
 */
export class ReplicaAudit {
  private readonly times = new Map<number, bigint>();
  private readonly lastRead = new Map<BlockFiles, BlockRecord>();

  constructor(private readonly replicas: readonly BlockFiles[]) {}

  async findsDivergence(): Promise<boolean> {
    const { times, lastRead, replicas } = this;
    for (const replica of replicas) {
      const blocks = (await replica.numbers()).sort((a, b) => a - b);
      const from = lastRead.get(replica)?.block ?? blocks.at(-blocksMax) ?? 0;
      for (const block of blocks.filter((one) => one >= from)) {
        for (const record of await this.newRecords(replica, block)) {
          if ((times.get(record.sequence) ?? record.time) !== record.time) return true;
          times.set(record.sequence, record.time);
          lastRead.set(replica, record);
        }
      }
    }
    const compared = Math.min(...replicas.map((replica) => lastRead.get(replica)?.sequence ?? 0));
    for (const sequence of times.keys()) if (sequence < compared || times.size > rememberedMax) times.delete(sequence);
    return false;
  }

  private async newRecords(replica: BlockFiles, block: number): Promise<BlockRecord[]> {
    const last = this.lastRead.get(replica);
    const read = async (offset: number) => recordsIn(await replica.read(block, offset), block, offset);
    if (last?.block !== block) return read(0);
    const records = await read(last.offset);
    // Otherwise the server has compacted the block.
    return records[0]?.time === last.time ? records : read(0);
  }
}

/** Up to the first incomplete one. */
function recordsIn(data: Buffer, block: number, offset: number): BlockRecord[] {
  const records: BlockRecord[] = [];
  for (let at = 0; at + headerBytes <= data.length;) {
    const length = data.readUInt32LE(at) & 0x7fff_ffff;
    if (length < headerBytes || at + length > data.length) break;
    const sequence = Number(data.readBigInt64LE(at + 4));
    if (sequence > 0) records.push({ block, offset: offset + at, sequence, time: data.readBigInt64LE(at + 12) });
    at += length;
  }
  return records;
}
