import { closeSync, mkdirSync, openSync, rmSync, statfsSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { systemProcesses } from '@orrery/runtime';

/** Enough for a member's log and snapshots with this campaign's limits, several times. */
const smallBytes = 32 * 1024 * 1024;
/** For what is written between looking at the usage and setting the size. */
const slackBytes = 16 * 1024 * 1024;
const pieceSizes = [1024 * 1024, 64 * 1024, 4 * 1024];

/** A small file system in memory, as the folder of one member, that can be filled up to its last byte. */
export class LimitedDisk {
  private constructor(
    private readonly folder: string,
    private readonly sizeBytes: number,
  ) {}

  /** `folder` becomes the mount point. */
  static async mount(folder: string, sizeBytes = smallBytes): Promise<LimitedDisk> {
    mkdirSync(folder, { recursive: true });
    await must('mount', '-t', 'tmpfs', '-o', `size=${sizeBytes}`, 'orrery-faults', folder);
    return new LimitedDisk(folder, sizeBytes);
  }

  /** Takes all the space that is left. */
  fill(): void {
    const file = openSync(this.#ballast, 'a');
    try {
      for (const size of pieceSizes) writeUntilFull(file, Buffer.alloc(size, 1));
    } finally {
      closeSync(file);
    }
  }

  /** Gives back what `fill` took. */
  free(): void {
    rmSync(this.#ballast, { force: true });
  }

  /** Fills a large disk without taking its size in memory. */
  async shrinkAndFill(): Promise<void> {
    const { blocks, bfree, bsize } = statfsSync(this.folder);
    await this.resize((blocks - bfree) * bsize + slackBytes);
    this.fill();
  }

  async freeAndGrow(): Promise<void> {
    this.free();
    await this.resize(this.sizeBytes);
  }

  /** Whoever had files open there must have ended. */
  async unmount(): Promise<void> {
    await must('umount', this.folder);
  }

  private resize(bytes: number): Promise<void> {
    return must('mount', '-o', `remount,size=${bytes}`, this.folder);
  }

  get #ballast(): string {
    return join(this.folder, 'ballast');
  }
}

function writeUntilFull(file: number, piece: Buffer): void {
  try {
    while (writeSync(file, piece) === piece.length);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
  }
}

async function must(command: string, ...args: readonly string[]): Promise<void> {
  const { exitCode, stderr } = await systemProcesses.run(command, args);
  if (exitCode !== 0) throw new Error(`${command} ${args.join(' ')}: ${stderr}`);
}
