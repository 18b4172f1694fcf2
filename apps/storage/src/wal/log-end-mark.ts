import { type Disk, type DiskFile, DiskFullError, invariant, type Logger } from '@orrery/runtime';
import type { DataIdentity } from '../data-folder/data-identity.ts';
import { checksum } from './checksum.ts';
import { saltOf } from './wal-segment.ts';

export const LOG_END_FILE = 'log-end';

/** What the file says. Little-endian: `batches` (f64), `lastIndex` (f64), `hasPeers` (u32), and a salted checksum of these (u32). */
export interface MarkedEnd {
  /** Number of a batch that has been durable. */
  readonly batches: number;
  /** Where the Raft log ended with it. */
  readonly lastIndex: number;
  /** Do other members have a copy? The log cannot say so once it is damaged. */
  readonly hasPeers: boolean;
}

const CHECKED_BYTES = 20;
const MARK_BYTES = CHECKED_BYTES + 4;

/**
 * Records outside the log how far the log has been durable: a log that was shortened or zeroed looks like one whose last write was torn. The mark moves
 * after a write is durable and before it is acknowledged, so it is never ahead of an intact log. It moves in the page cache, which costs no second sync
 * and survives `kill -9`; a power cut sets it back to the last `sync`.
 */
export class LogEndMark {
  private readonly bytes = Buffer.alloc(MARK_BYTES);
  private readonly salt: number;
  /** Absent while the disk has had no space for it. */
  private file: DiskFile | undefined;
  private isSynced = false;
  /** An intact file is overwritten in place, which needs no space. */
  private isIntact = false;

  constructor(
    private readonly disk: Disk,
    identity: DataIdentity,
  ) {
    this.salt = saltOf(identity, 0);
  }

  /** `undefined`: the file is missing, as in the directories of releases before 0.5.0, or it is damaged itself. */
  async read(logger: Logger): Promise<MarkedEnd | undefined> {
    if ((await this.disk.readFile(LOG_END_FILE)) === undefined) return undefined;
    const file = await this.disk.open(LOG_END_FILE);
    try {
      // A later power cut must not take back the evidence on which the member stays out.
      await file.sync();
      const marked = decode(Buffer.from(await file.read(0, MARK_BYTES)), this.salt);
      if (marked === undefined) logger.warn('the end mark of the write-ahead log is damaged', { path: LOG_END_FILE });
      this.isIntact = marked !== undefined;
      return marked;
    } finally {
      await file.close();
    }
  }

  move({ batches, lastIndex, hasPeers }: MarkedEnd): void {
    const { bytes } = this;
    bytes.writeDoubleLE(batches, 0);
    bytes.writeDoubleLE(lastIndex, 8);
    bytes.writeUInt32LE(hasPeers ? 1 : 0, 16);
    bytes.writeUInt32LE(checksum(bytes.subarray(0, CHECKED_BYTES), this.salt), CHECKED_BYTES);
    this.isSynced = false;
    try {
      this.file?.overwrite?.(0, bytes);
    } catch (error) {
      if (!(error instanceof DiskFullError)) throw error;
    }
  }

  /** Makes the last move survive a power cut. On a full disk the mark stays behind, which is safe. */
  async sync(): Promise<void> {
    if (this.isSynced) return;
    this.isSynced = true;
    try {
      await (this.file ?? (await this.open())).sync();
    } catch (error) {
      this.isSynced = false;
      if (!(error instanceof DiskFullError)) throw error;
    }
  }

  private async open(): Promise<DiskFile> {
    if (!this.isIntact) await this.disk.writeFile(LOG_END_FILE, Uint8Array.from(this.bytes));
    this.file = await this.disk.open(LOG_END_FILE);
    invariant(this.file.overwrite !== undefined, 'storage needs a disk that can overwrite');
    this.file.overwrite(0, this.bytes);
    return this.file;
  }

  async close(): Promise<void> {
    const { file } = this;
    this.file = undefined;
    await file?.close();
  }
}

function decode(bytes: Buffer, salt: number): MarkedEnd | undefined {
  if (bytes.length < MARK_BYTES) return undefined;
  if (bytes.readUInt32LE(CHECKED_BYTES) !== checksum(bytes.subarray(0, CHECKED_BYTES), salt)) return undefined;
  return { batches: bytes.readDoubleLE(0), lastIndex: bytes.readDoubleLE(8), hasPeers: bytes.readUInt32LE(16) === 1 };
}
