import { createHash } from 'node:crypto';
import type { LogFile, LogFiles, PathWatch } from '../files/log-files.ts';

/** How far a log has been read. */
export interface Position {
  /** The file's fingerprint; empty before the log's first line. */
  readonly file: string;
  readonly offset: number;
  /** Lines before `offset`. */
  readonly line: number;
}

/** Whole lines of one file. */
export interface Chunk {
  readonly file: string;
  readonly firstLine: number;
  readonly lines: readonly string[];
}

export interface RotatingLogOptions {
  readonly files: LogFiles;
  readonly path: string;
  /** Makes fingerprints unique in the cluster. */
  readonly salt: string;
  /** A file was removed while it was not open: lines may be missing. */
  onGap(): void;
}

interface Opened {
  readonly file: LogFile;
  readonly path: string;
}

/** More than the longest line that a runtime writes, and less than a string in V8's large object space. A longer line is split. */
const chunkBytes = 120 * 1024;
const fingerprintBytesMax = 1024;
/** After so many polls without news, a log is watched instead. For one that is written more often, polling is cheaper. */
const idlePollsMax = 8;
const lineFeed = 0x0a;

/**
 * Reads one log through renames, compression and removal. A file is known by a hash of its first line, which has a timestamp: unlike its name and
 * inode, that survives all three. One call at a time.
 */
export class RotatingLog {
  private current: Opened | undefined;
  /** The file after `current`, once that has been rotated. */
  private successor: Opened | undefined;
  /** The live file's size when it was last read to its end. */
  private sizeRead: number | undefined;
  private idlePolls = 0;
  private watch: PathWatch | undefined;

  constructor(
    private readonly options: RotatingLogOptions,
    public position: Position = { file: '', offset: 0, line: 0 },
  ) {}

  /** Whether `read` would certainly find nothing. */
  isIdle(): boolean {
    if (this.watch?.isQuiet()) return true;
    if (this.sizeRead === undefined) return false;
    const { files, path } = this.options;
    // Before the size is read, so that no write falls between the two.
    this.watch = ++this.idlePolls > idlePollsMax ? files.watch?.(path) : undefined;
    if (this.current?.file.sizeAt(path) === this.sizeRead) return true;
    this.unwatch();
    return false;
  }

  /** Opens the file at `position`, or the oldest one. */
  async open(): Promise<void> {
    if (this.current) return;
    const { files, onGap } = this.options;
    const { file } = this.position;
    if (file !== '') {
      this.current = await this.openIf(files.pinned(file), file);
      if (this.current) return;
    }
    const found = await this.locate();
    if (!found) return;
    this.current = found.own ?? found.next;
    if (found.own) await found.next?.file.close();
    if (found.own || file === '') return;
    // Logs in memory end with their process.
    if (!files.isInMemory) onGap();
    this.position = { file: '', offset: 0, line: 0 };
  }

  /** The next lines; `undefined` where there are none for now. `isFinal`: nothing will be written any more. */
  async read(isFinal: boolean): Promise<Chunk | undefined> {
    this.unwatch();
    await this.open();
    while (this.current) {
      const size = this.current.file.sizeAt(this.options.path);
      // Truncated in place.
      if (size !== undefined && size < this.position.offset) this.position = { file: '', offset: 0, line: 0 };
      const chunk = size === this.position.offset ? undefined : await this.readLines(this.current, isFinal);
      this.sizeRead = chunk ? undefined : size;
      if (chunk || size !== undefined) return chunk;
      if (!(await this.isSucceeded(isFinal))) return undefined;
      const rest = await this.readLines(this.current, true);
      if (rest) return rest;
      await this.current.file.close();
      [this.current, this.successor] = [this.successor, undefined];
      this.position = { file: '', offset: 0, line: 0 };
    }
    return undefined;
  }

  async close(): Promise<void> {
    this.unwatch();
    const opened = [this.current, this.successor];
    [this.current, this.successor] = [undefined, undefined];
    for (const one of opened) await one?.file.close();
  }

  private unwatch(): void {
    this.watch?.close();
    this.idlePolls = 0;
  }

  /** The runtime writes to a renamed file until it has reopened the log, so a file is complete only when the next one has a line. */
  private async isSucceeded(isFinal: boolean): Promise<boolean> {
    if (!this.successor) {
      const found = await this.locate();
      await found?.own?.file.close();
      this.successor = found?.next;
      if (!this.successor) return false;
      if (!found?.own && this.position.file !== '') this.options.onGap();
      // containerd may still flush to the old file for a moment.
      if (!isFinal && this.successor.file.sizeAt(this.options.path) !== undefined) return false;
    }
    const isLive = this.successor.file.sizeAt(this.options.path) !== undefined;
    return (await this.fingerprintOf(this.successor.file, isFinal || !isLive)) !== undefined || !isLive;
  }

  private async readLines({ file, path }: Opened, isComplete: boolean): Promise<Chunk | undefined> {
    const bytes = await file.read(this.position.offset, chunkBytes);
    if (this.position.file === '') {
      const fingerprint = this.fingerprintIn(bytes.subarray(0, fingerprintBytesMax), isComplete);
      if (fingerprint === undefined) return undefined;
      this.position = { file: fingerprint, offset: 0, line: 0 };
      await this.options.files.pin(path, fingerprint);
    }
    const { file: fingerprint, offset, line } = this.position;
    const linesEnd = bytes.lastIndexOf(lineFeed) + 1;
    const end = linesEnd || (bytes.length === chunkBytes ? characterStart(bytes) : isComplete ? bytes.length : 0);
    if (end === 0) return undefined;
    const lines = bytes.toString('utf8', 0, linesEnd ? end - 1 : end).split('\n');
    this.position = { file: fingerprint, offset: offset + end, line: line + lines.length };
    return { file: fingerprint, firstLine: line, lines };
  }

  /**
   * Opens the file at `position` and the one after it. Where the former is gone, all that are left are newer. `undefined` where a rotation got in the way.
   */
  private async locate(): Promise<{ own?: Opened | undefined; next?: Opened | undefined } | undefined> {
    const { files, path } = this.options;
    const { paths, version } = await files.generations(path);
    let own: Opened | undefined;
    let at = this.position.file === '' ? -1 : paths.length - 1;
    for (; at >= 0; at -= 1) {
      own = await this.openIf(paths[at] as string, this.position.file);
      if (own) break;
    }
    const nextPath = paths[at + 1];
    const file = nextPath === undefined ? undefined : await files.open(nextPath);
    if ((await files.generations(path)).version === version)
      return { own, next: file && { file, path: nextPath as string } };
    await own?.file.close();
    await file?.close();
    return undefined;
  }

  private async openIf(path: string, fingerprint: string): Promise<Opened | undefined> {
    const file = await this.options.files.open(path);
    if (file && (await this.fingerprintOf(file, true)) === fingerprint) return { file, path };
    await file?.close();
    return undefined;
  }

  private async fingerprintOf(file: LogFile, isComplete: boolean): Promise<string | undefined> {
    return this.fingerprintIn(await file.read(0, fingerprintBytesMax), isComplete);
  }

  /** `undefined` while the first line is incomplete. */
  private fingerprintIn(head: Buffer, isComplete: boolean): string | undefined {
    const length = head.indexOf(lineFeed) + 1 || (isComplete || head.length === fingerprintBytesMax ? head.length : 0);
    if (length === 0) return undefined;
    return createHash('sha256').update(this.options.salt).update(head.subarray(0, length)).digest('hex').slice(0, 20);
  }
}

/** Where the last UTF-8 character of `bytes` starts, which may be incomplete. */
function characterStart(bytes: Buffer): number {
  let at = bytes.length - 1;
  while (at > bytes.length - 4 && ((bytes[at] as number) & 0xc0) === 0x80) at -= 1;
  return at;
}
