import type { DurableWrite, Raft } from '@orrery/raft';
import { Backoff, DiskFullError, type Logger, type Random, type Timer, type Timers } from '@orrery/runtime';
import type { WriteAheadLog } from '../wal/write-ahead-log.ts';

export interface LogWriterParts {
  readonly raft: Raft;
  readonly wal: Pick<WriteAheadLog, 'append' | 'seal'>;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  /** The write survives a power cut. */
  onWritten(write: DurableWrite): void;
  /** The disk refused the entries from `index` on, and the core has forgotten them: nobody else has seen them. */
  onTakenBack(index: number): void;
  /** The role or the log of the core has changed without a message. */
  onProgress(): void;
  /** What is on the disk is not known any more. */
  onFailure(error: unknown): void;
}

/** Before a write is tried again that a full disk refused. */
const DISK_FULL_BACKOFF = { initialMs: 100, maxMs: 500 };
/** A write is sealed after this long: from then on its loss is noticed also after a power cut. */
const SEAL_AFTER_MS = 250;

/** Brings to the disk what the Raft core wants to be safe, and lives with a disk that is full. The core gives out one write at a time. */
export class LogWriter {
  #sealTimer: Timer | undefined;
  #retryTimer: Timer | undefined;
  #isSealDue = false;
  #stopped = false;
  #diskIsFull = false;
  #isRetrying = false;
  readonly #backoff: Backoff;

  constructor(private readonly parts: LogWriterParts) {
    this.#backoff = new Backoff(DISK_FULL_BACKOFF, parts.random);
  }

  /** A refused write waits for space, and all later ones wait behind it. */
  get isRetrying(): boolean {
    return this.#isRetrying;
  }

  get diskIsFull(): boolean {
    return this.#diskIsFull;
  }

  /** Something else than the log has found out whether there is space. */
  noteDisk(isFull: boolean): void {
    this.#diskIsFull = isFull;
  }

  stop(): void {
    this.#stopped = true;
    this.#sealTimer?.cancel();
    this.#retryTimer?.cancel();
  }

  async write(write: DurableWrite): Promise<void> {
    const { wal, onWritten, onFailure } = this.parts;
    try {
      await wal.append(write);
      this.#diskIsFull = false;
      this.#isRetrying = false;
      this.#backoff.reset();
    } catch (error) {
      if (this.#stopped) return;
      if (error instanceof DiskFullError) this.#refuse(write, error);
      else onFailure(error);
      return;
    }
    if (this.#stopped) return;
    this.#sealSoon();
    onWritten(write);
  }

  /** One seal at a time, for all writes before it. */
  #sealSoon(): void {
    this.#isSealDue = true;
    this.#sealTimer ??= this.parts.timers.after(SEAL_AFTER_MS, () => void this.#seal());
  }

  async #seal(): Promise<void> {
    try {
      this.#isSealDue = false;
      await this.parts.wal.seal();
      this.#sealTimer = undefined;
      if (this.#isSealDue && !this.#stopped) this.#sealSoon();
    } catch (error) {
      if (!this.#stopped) this.parts.onFailure(error);
    }
  }

  /**
   * A member alone takes back what it has shown to nobody. One among others cannot: it leaves the lead to somebody with space and tries again until it
   * has some.
   */
  #refuse(write: DurableWrite, error: DiskFullError): void {
    const { raft, timers, logger, onTakenBack, onProgress } = this.parts;
    if (!this.#diskIsFull) logger.error('the disk is full, writes are refused', { error });
    this.#diskIsFull = true;
    if (raft.isAlone) {
      onTakenBack(raft.dropUnwritten());
      if (!raft.leadsWithCommit) this.#retryTimer = timers.after(this.#backoff.next(), () => this.#beginTermAgain());
      return;
    }
    this.#isRetrying = true;
    raft.resign();
    onProgress();
    this.#retryTimer = timers.after(this.#backoff.next(), () => void this.write(write));
  }

  /** The entry that begins the term was refused by the disk, and without it nothing counts as committed. */
  #beginTermAgain(): void {
    const { raft, onProgress } = this.parts;
    if (this.#stopped || raft.leadsWithCommit) return;
    raft.propose([new Uint8Array(0)]);
    onProgress();
  }
}
