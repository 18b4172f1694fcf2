import type { Disk } from '@orrery/runtime';
import { BlockDirectory, listStored, readStoredFile } from './block-directory.ts';
import { rangesOf, type SequenceRange, type SequenceRanges, unionOf } from './sequence-ranges.ts';
import { blocksPath, live, streamPath } from './store-paths.ts';
import { type ConsumerPosition, consumerPositionIn, contradictsBlock } from './unchecked-files.ts';

/** What the files of one copy of a stream hold. */
export interface StreamScan {
  /** Those with an intact record, which may have been deleted since. */
  readonly events: SequenceRanges;
  /** The highest sequence of any intact record. */
  readonly last: number;
  readonly bytes: number;
  /** The first damage, in words. An interrupted write at the end is none: what matters is whether events are missing. */
  readonly damage: string | undefined;
  /** The last record is incomplete. */
  readonly isTorn: boolean;
  /** Events before the first intact one may have been destroyed. */
  readonly isHeadDamaged: boolean;
  readonly hasBlocks: boolean;
  /** By name, and read before the events. `undefined`: its file is damaged. */
  readonly consumers: ReadonlyMap<string, ConsumerPosition | undefined>;
}

/** Reads one server's copy of a stream from its files, whether the server runs or not. */
export class StreamFiles {
  readonly path: string;
  private readonly blocks: BlockDirectory;
  /** The last event of each block, as last read. */
  private readonly ends = new Map<number, number>();

  /** `disk`: the server's directory. */
  constructor(
    private readonly disk: Disk,
    stream: string,
  ) {
    this.path = streamPath(live, stream);
    this.blocks = new BlockDirectory(disk, blocksPath(stream), stream);
  }

  async scan(): Promise<StreamScan> {
    const consumers = await this.consumers();
    const numbers = await this.blocks.numbers();
    const events: SequenceRange[] = [];
    const scan = { last: 0, bytes: 0, isTorn: false, isHeadDamaged: false };
    let damage: string | undefined;
    this.ends.clear();
    for (const block of numbers) {
      const { records, damagedAt, interruption, size } = await this.blocks.read(block);
      const stored = records.filter(({ isDeletion }) => !isDeletion);
      if (damagedAt !== undefined) {
        scan.isHeadDamaged ||= events.length === 0 && damagedAt < (stored[0]?.offset ?? size);
        if (interruption && block === numbers.at(-1)) scan.isTorn = interruption === 'torn';
        else damage ??= `${block}.blk is damaged at byte ${damagedAt}`;
      } else if (contradictsBlock(await readStoredFile(this.disk, `${this.blocks.path}/${block}.idx`), records)) {
        damage ??= `${block}.idx contradicts its block`;
      }
      for (const range of rangesOf(stored.map(({ sequence }) => sequence))) events.push(range);
      scan.last = records.reduce((last, { sequence }) => Math.max(last, sequence), scan.last);
      scan.bytes += size;
      this.ends.set(block, stored.at(-1)?.sequence ?? 0);
    }
    return { ...scan, events: unionOf(events), damage, hasBlocks: numbers.length > 0, consumers };
  }

  /** The next intact events from that sequence on, as far as they are in one block. Empty where there is none. */
  async recordsFrom(sequence: number): Promise<Buffer[]> {
    const numbers = await this.blocks.numbers();
    // The block that was the last one may have grown since.
    const passed = numbers.findLastIndex((block) => (this.ends.get(block) || sequence) < sequence);
    for (const block of numbers.slice(Math.max(0, passed))) {
      const { records } = await this.blocks.read(block);
      const found = records.filter((record) => !record.isDeletion && record.sequence >= sequence);
      if (found.length > 0) return found.map(({ bytes }) => bytes);
    }
    return [];
  }

  /** After its blocks have been replaced. */
  forget(): void {
    this.ends.clear();
  }

  private async consumers(): Promise<StreamScan['consumers']> {
    const positions = new Map<string, ConsumerPosition | undefined>();
    for (const name of await listStored(this.disk, `${this.path}/obs`))
      positions.set(name, consumerPositionIn(await readStoredFile(this.disk, `${this.path}/obs/${name}/o.dat`)));
    return positions;
  }
}
