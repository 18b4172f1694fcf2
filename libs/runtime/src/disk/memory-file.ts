import { invariant } from '../invariant.ts';
import type { Random } from '../random/random.ts';
import { type DiskFile, DiskFullError } from './disk.ts';
import { PagedBytes } from './paged-bytes.ts';

/** Takes the space for a write, or throws: also where the device is broken. */
type Claim = (length: number) => void;

/** What a device writes as a whole or not at all. */
const SECTOR = 512;
/** Never written to. */
const EMPTY_SECTOR = new Uint8Array(SECTOR);

/** The bytes of one file of a `MemoryDisk`, and what a power cut would leave of them. */
export class MemoryFile {
  private readonly bytes = new PagedBytes();
  /** No byte from here on has ever been written: a log's next sectors need no copies. */
  private zerosFrom = 0;
  private length = 0;
  private durableLength = 0;
  /** What the device holds of the sectors that were changed since they were last synced, by number. */
  private stale: Map<number, Uint8Array> | undefined;
  /** Grows with each crash; handles of an earlier life are dead. */
  private life = 0;

  static durable(data: Uint8Array): MemoryFile {
    const file = new MemoryFile();
    file.put(0, data);
    file.length = data.length;
    file.sync();
    return file;
  }

  get size(): number {
    return this.length;
  }

  contents(): Uint8Array {
    return this.read(0, this.length);
  }

  crash(torn: Random | undefined): void {
    this.life += 1;
    const [shorter, longer] = [Math.min(this.length, this.durableLength), Math.max(this.length, this.durableLength)];
    this.length = torn === undefined ? this.durableLength : shorter + torn.integer(longer - shorter + 1);
    for (const [sector, old] of this.stale ?? []) this.put(sector * SECTOR, this.leftOf(sector, old, torn));
    this.bytes.zeroFrom(this.length);
    this.sync();
  }

  damage(offset: number, bits: number): void {
    invariant(offset < this.length, `the file has no byte ${offset}`);
    this.put(
      offset,
      this.bytes.read(offset, 1).map((byte) => byte ^ bits),
    );
  }

  open(claim: Claim): DiskFile {
    return new MemoryFile.Handle(this, claim);
  }

  /** A class, not closures: each simulated container keeps its log open. */
  private static readonly Handle = class implements DiskFile {
    private readonly life: number;
    private closed = false;

    constructor(
      private readonly file: MemoryFile,
      private readonly claim: Claim,
    ) {
      this.life = file.life;
    }

    get size(): number {
      return this.file.length;
    }

    async append(data: Uint8Array): Promise<void> {
      this.mustBeOpen();
      this.claim(data.length);
      this.file.write(this.size, data);
    }

    async writeDurably(offset: number, data: Uint8Array): Promise<void> {
      this.mustBeOpen();
      try {
        this.claimTo(offset + data.length);
      } catch (error) {
        if (error instanceof DiskFullError) this.file.cut(offset);
        throw error;
      }
      this.file.write(offset, data);
      await Promise.resolve();
      this.mustBeOpen();
      this.file.syncRange(offset, data.length);
    }

    overwrite(offset: number, data: Uint8Array): void {
      this.mustBeOpen();
      this.claim(0);
      this.file.write(offset, data);
    }

    async allocate(size: number): Promise<void> {
      this.mustBeOpen();
      this.claimTo(size);
      this.file.length = Math.max(this.size, size);
      this.file.durableLength = this.size;
    }

    async read(offset: number, length: number): Promise<Uint8Array> {
      this.mustBeOpen();
      return this.file.read(offset, length);
    }

    async truncate(size: number): Promise<void> {
      this.mustBeOpen();
      this.file.truncate(size);
    }

    async sync(): Promise<void> {
      this.mustBeOpen();
      this.claim(0);
      await Promise.resolve();
      this.mustBeOpen();
      this.file.sync();
    }

    async close(): Promise<void> {
      this.closed = true;
    }

    private mustBeOpen(): void {
      invariant(!this.closed, 'the file is closed');
      if (this.life !== this.file.life) throw new Error('the file was open when the disk crashed');
    }

    private claimTo(end: number): void {
      this.claim(Math.max(0, end - this.size));
    }
  };

  private read(offset: number, length: number): Uint8Array {
    const wanted = Math.max(0, Math.min(length, this.length - offset));
    return this.bytes.read(offset, wanted);
  }

  private write(offset: number, data: Uint8Array): void {
    this.keepOld(offset, offset + data.length);
    this.put(offset, data);
    this.length = Math.max(this.length, offset + data.length);
  }

  private truncate(size: number): void {
    if (size >= this.length) return;
    this.keepOld(size, Math.min(this.length, this.zerosFrom));
    this.length = size;
    this.bytes.zeroFrom(size);
  }

  private cut(size: number): void {
    this.truncate(size);
    this.sync();
  }

  private sync(): void {
    this.stale = undefined;
    this.durableLength = this.length;
  }

  private syncRange(offset: number, length: number): void {
    for (const sector of sectors(offset, offset + length)) this.stale?.delete(sector);
    this.durableLength = Math.max(this.durableLength, offset + length);
  }

  /** Remembers what the device holds of a range that is about to change. */
  private keepOld(from: number, to: number): void {
    this.stale ??= new Map();
    for (const sector of sectors(from, to)) {
      if (this.stale.has(sector)) continue;
      this.stale.set(sector, sector * SECTOR < this.zerosFrom ? this.copyOf(sector) : EMPTY_SECTOR);
    }
  }

  private copyOf(sector: number): Uint8Array {
    return this.bytes.read(sector * SECTOR, SECTOR);
  }

  /** What is found of a sector after the power cut. */
  private leftOf(sector: number, old: Uint8Array, torn: Random | undefined): Uint8Array {
    const fate = torn?.integer(5) ?? 0;
    if (torn === undefined || fate < 2) return old;
    const left = this.copyOf(sector);
    if (fate === 2) {
      const half = torn.integer(left.length + 1);
      left.set(old.subarray(half, left.length), half);
    }
    return left;
  }

  private put(offset: number, data: Uint8Array): void {
    this.zerosFrom = Math.max(this.zerosFrom, offset + data.length);
    this.bytes.write(offset, data);
  }
}

function* sectors(from: number, to: number): Generator<number> {
  for (let sector = Math.floor(from / SECTOR); sector * SECTOR < to; sector += 1) yield sector;
}
