import { constants, linkSync, lstatSync, mkdirSync, readdirSync, readlinkSync, statSync } from 'node:fs';
import { type FileHandle, open, rm } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { pipeline } from 'node:stream';
import { createGunzip, type Gunzip, constants as zlib } from 'node:zlib';
import { type LogFile, type LogFiles, type PathWatch, rotatedNames } from './log-files.ts';
import { pathWatches } from './path-watches.driver.ts';

/** Logs on the host's file system. Metadata is read synchronously: it is cached, and a thread hop costs more than the call. */
export class HostLogFiles implements LogFiles {
  readonly isInMemory = false;
  /** Hard links. Beside the logs, to be on their file system; not among them, where the kubelet and other collectors would find them. */
  private readonly pins: string;
  private readonly buffers: Buffer[] = [];

  constructor(private readonly root: string) {
    this.pins = `${resolve(root)}.pinned`;
  }

  async list(folder: string): Promise<string[]> {
    return namesIn(resolve(this.root, folder));
  }

  watch(path: string): PathWatch | undefined {
    return pathWatches.add(resolve(this.root, path));
  }

  catchUp(): Promise<void> {
    return pathWatches.catchUp();
  }

  async generations(path: string): Promise<{ paths: string[]; version: string }> {
    // With cri-dockerd the log is a symlink, and Docker rotates its target.
    const live = targetOf(resolve(this.root, path));
    const folder = dirname(live);
    const names = namesIn(folder);
    const paths = rotatedNames(basename(live), names).map((name) => join(folder, name));
    if (names.includes(basename(live))) paths.push(live);
    return { paths, version: paths.map((one) => `${one} ${statSync(one, { throwIfNoEntry: false })?.ino}`).join() };
  }

  async open(path: string): Promise<LogFile | undefined> {
    // Without O_NONBLOCK, a FIFO would block forever.
    const handle = await open(resolve(this.root, path), constants.O_RDONLY | constants.O_NONBLOCK).catch(ifMissing);
    if (!handle) return undefined;
    const stats = await handle.stat();
    if (!stats.isFile()) {
      await handle.close();
      return undefined;
    }
    if (path.endsWith('.gz')) return new CompressedFile(handle);
    let known = { path: '', absolute: '' };
    return {
      read: (offset, length) => this.read(handle, offset, length),
      sizeAt: (at) => {
        if (at !== known.path) known = { path: at, absolute: resolve(this.root, at) };
        const now = statSync(known.absolute, { throwIfNoEntry: false });
        return now?.ino === stats.ino && now.dev === stats.dev ? now.size : undefined;
      },
      close: () => handle.close(),
    };
  }

  async pin(path: string, name: string): Promise<void> {
    if (path.endsWith('.gz')) return;
    try {
      mkdirSync(this.pins, { recursive: true, mode: 0o700 });
      linkSync(targetOf(resolve(this.root, path)), this.pinned(name));
    } catch {
      // Pinned before, on another file system, or read-only: the file is still found by its content.
      return;
    }
  }

  pinned(name: string): string {
    return join(this.pins, name);
  }

  async unpinAllBut(names: ReadonlySet<string>): Promise<void> {
    for (const name of namesIn(this.pins)) if (!names.has(name)) await rm(this.pinned(name), { force: true });
  }

  /** Reads into a shared buffer, and copies only as much as there was: most reads find a line or two. */
  private async read(handle: FileHandle, offset: number, length: number): Promise<Buffer> {
    const spare = this.buffers.pop();
    const buffer = spare && spare.length >= length ? spare : Buffer.allocUnsafeSlow(length);
    const { bytesRead } = await handle.read(buffer, 0, length, offset);
    this.buffers.push(buffer);
    return Buffer.from(buffer.subarray(0, bytesRead));
  }
}

/** Reads a gzip file forwards. A damaged one ends where the damage begins. */
class CompressedFile implements LogFile {
  private gunzip: Gunzip | undefined;
  private pieces: AsyncIterator<Buffer> | undefined;
  private window = Buffer.alloc(0);
  /** Offset of the window. */
  private start = 0;

  constructor(private readonly handle: FileHandle) {}

  async read(offset: number, length: number): Promise<Buffer> {
    const pieces = this.pieces && offset >= this.start ? this.pieces : this.rewind();
    for (;;) {
      const passed = Math.min(offset - this.start, this.window.length);
      this.window = this.window.subarray(passed);
      this.start += passed;
      if (this.window.length >= length) return this.window.subarray(0, length);
      const piece = await pieces.next().catch((error: NodeJS.ErrnoException) => {
        if (!error.code?.startsWith('Z_')) throw error;
      });
      if (!piece || piece.done) return this.window;
      this.window = Buffer.concat([this.window, piece.value]);
    }
  }

  sizeAt(): undefined {
    return undefined;
  }

  async close(): Promise<void> {
    this.gunzip?.destroy();
    await this.handle.close();
  }

  private rewind(): AsyncIterator<Buffer> {
    this.gunzip?.destroy();
    this.gunzip = createGunzip({ chunkSize: 64 * 1024, finishFlush: zlib.Z_SYNC_FLUSH });
    // Errors reach the iterator.
    this.pieces = pipeline(this.compressed(), this.gunzip, () => undefined)[Symbol.asyncIterator]();
    this.window = Buffer.alloc(0);
    this.start = 0;
    return this.pieces;
  }

  private async *compressed(): AsyncGenerator<Buffer> {
    for (let position = 0; ;) {
      const { buffer, bytesRead } = await this.handle.read({ buffer: Buffer.allocUnsafe(32 * 1024), position });
      if (bytesRead === 0) return;
      position += bytesRead;
      yield buffer.subarray(0, bytesRead);
    }
  }
}

function targetOf(path: string): string {
  const isLink = lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink();
  return isLink ? resolve(dirname(path), readlinkSync(path)) : path;
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch (error) {
    return ifMissing(error as NodeJS.ErrnoException) ?? [];
  }
}

function ifMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT' && error.code !== 'ENOTDIR') throw error;
  return undefined;
}
