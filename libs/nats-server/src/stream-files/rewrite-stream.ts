import { blockChecksum, encodeBlock, erasedRecord, sequenceOf, timeOf } from './message-block.ts';
import { rangesOf, type SequenceRange, type SequenceRanges, unionOf } from './sequence-ranges.ts';

/** A block is closed when it has reached this size. */
const blockBytes = 2 * 1024 * 1024;

/** The next intact events of one copy from that sequence on, ascending. Empty where there is none. */
export type RecordSource = (sequence: number) => Promise<readonly Buffer[]>;

export interface Rewrite extends SequenceRange {
  readonly stream: string;
  /** The first one that has an event supplies it. */
  readonly sources: readonly RecordSource[];
  /** The stream ends no earlier than this, with or without an event there. */
  readonly lastMin: number;
  write(block: number, data: Buffer): Promise<void>;
}

/** Writes new blocks with every event of the range that any copy has. Returns their sequences. */
export async function rewriteStream({ stream, from, to, sources, lastMin, write }: Rewrite): Promise<SequenceRanges> {
  const readers = sources.map((source) => new Reader(source));
  const written: SequenceRange[] = [];
  let [block, size, previous, time] = [0, 0, 0, 0n];
  let records: Buffer[] = [];
  let sequences: number[] = [];
  const add = (record: Buffer) => {
    records.push(record);
    size += record.length;
  };
  const skipTo = (last: number) => {
    for (let skipped = previous > 0 ? previous + 1 : last; skipped <= last; skipped++) add(erasedRecord(skipped, time));
  };
  const closeBlock = async () => {
    await write(++block, encodeBlock(records, blockChecksum(stream, block)));
    for (const range of rangesOf(sequences)) written.push(range);
    [records, sequences, size] = [[], [], 0];
  };
  for (
    let record = await nextOf(readers, from);
    record && sequenceOf(record) <= to;
    record = await nextOf(readers, previous + 1)
  ) {
    if (previous > 0) skipTo(sequenceOf(record) - 1);
    if (size >= blockBytes) await closeBlock();
    add(record);
    [previous, time] = [sequenceOf(record), timeOf(record)];
    sequences.push(previous);
  }
  if (lastMin > previous) skipTo(lastMin);
  await closeBlock();
  return unionOf(written);
}

/** The event with the lowest sequence from that one on. */
async function nextOf(readers: readonly Reader[], sequence: number): Promise<Buffer | undefined> {
  let lowest: Buffer | undefined;
  for (const reader of readers) {
    const record = await reader.next(sequence);
    if (record && sequenceOf(record) === sequence) return record;
    if (record && (!lowest || sequenceOf(record) < sequenceOf(lowest))) lowest = record;
  }
  return lowest;
}

/** For ascending sequences. */
class Reader {
  /** Descending. */
  private records: Buffer[] = [];
  private hasEnded = false;

  constructor(private readonly source: RecordSource) {}

  async next(sequence: number): Promise<Buffer | undefined> {
    for (let last = this.records.at(-1); last && sequenceOf(last) < sequence; last = this.records.at(-1))
      this.records.pop();
    if (this.records.length === 0 && !this.hasEnded) this.records = (await this.source(sequence)).toReversed();
    this.hasEnded = this.records.length === 0;
    return this.records.at(-1);
  }
}
