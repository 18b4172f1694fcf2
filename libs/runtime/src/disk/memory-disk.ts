import { invariant } from '../invariant.ts';
import type { Random } from '../random/random.ts';
import { interned } from '../text/interned.ts';
import { type Disk, type DiskFile, DiskFullError } from './disk.ts';
import { MemoryFile } from './memory-file.ts';
import { textBytesMax } from './paged-bytes.ts';

export interface CrashOptions {
  /**
   * With it, each 512-byte sector that was written and not synced is new, old or half and half, in any order; so is the file's length. Without
   * it, nothing of it is left.
   */
  readonly tornTail?: Random;
}

/** A file that nobody has read yet. */
interface UnreadFile {
  readonly size: number;
  readonly contents: () => Uint8Array;
}

/**
 * A disk in memory that can lose what a real one may lose. Creating, replacing, renaming and removing a file is durable at once, as `FileDisk`
 * makes it; what is written to or cut from an open file is durable after `sync`.
 */
export class MemoryDisk implements Disk {
  /** A small file that was written whole and never opened is only its latin1 text: each simulated pod has five. */
  private readonly files = new Map<string, MemoryFile | UnreadFile | string>();
  /** Bytes that may still be written; `undefined`: as many as you like. */
  private bytesFree: number | undefined;
  private broken = false;

  async open(path: string): Promise<DiskFile> {
    const key = normalizedPath(path);
    return this.fileAt(key).open((length) => this.claim(key, length));
  }

  async readFile(path: string): Promise<Uint8Array | undefined> {
    const file = this.files.get(normalizedPath(path));
    return typeof file === 'string' ? new Uint8Array(Buffer.from(file, 'latin1')) : file?.contents();
  }

  async writeFile(path: string, data: Uint8Array): Promise<void> {
    const key = normalizedPath(path);
    this.claim(key, data.length);
    const isSmall = data.length <= textBytesMax;
    this.files.set(key, isSmall ? interned(Buffer.from(data).toString('latin1')) : MemoryFile.durable(data));
  }

  async writeFileOnRead(path: string, size: number, contents: () => Uint8Array): Promise<void> {
    const key = normalizedPath(path);
    this.claim(key, size);
    this.files.set(key, { size, contents });
  }

  async rename(from: string, to: string): Promise<void> {
    const file = this.files.get(normalizedPath(from));
    if (file === undefined) throw Object.assign(new Error(`there is no file ${from}`), { code: 'ENOENT' });
    this.files.delete(normalizedPath(from));
    this.files.set(normalizedPath(to), file);
  }

  async list(path: string): Promise<string[]> {
    const folder = normalizedPath(path);
    const prefix = folder === '' ? '' : `${folder}/`;
    const names = [...this.files.keys()].filter((key) => key.startsWith(prefix));
    return [...new Set(names.map((key) => key.slice(prefix.length).split('/')[0] ?? ''))].sort();
  }

  async remove(path: string): Promise<void> {
    const target = normalizedPath(path);
    const prefix = `${target}/`;
    for (const key of this.files.keys()) {
      if (target === '' || key === target || key.startsWith(prefix)) this.files.delete(key);
    }
  }

  /** Power cut: what was not synced is lost, and files that were open can no longer be used. */
  crash(options: CrashOptions = {}): void {
    for (const file of this.files.values()) if (file instanceof MemoryFile) file.crash(options.tornTail);
  }

  /** Bit rot: inverts bits of one byte that was safe on the device. */
  damage(path: string, offset: number, bits = 0xff): void {
    const key = normalizedPath(path);
    invariant(this.files.has(key), `there is no file ${path} to damage`);
    this.fileAt(key).damage(offset, bits);
  }

  /** Bytes in all files together. */
  get bytesUsed(): number {
    return [...this.files.values()].reduce(
      (sum, file) => sum + (typeof file === 'string' ? file.length : file.size),
      0,
    );
  }

  /** From now on only `bytesFree` more bytes can be written; then `DiskFullError`. */
  fillUp(bytesFree = 0): void {
    this.bytesFree = bytesFree;
  }

  /** From now on every write and sync fails as on a broken device. */
  breakDown(): void {
    this.broken = true;
  }

  /** Ends what `fillUp` began. */
  freeUp(): void {
    this.bytesFree = undefined;
  }

  /** Created if there is none. */
  private fileAt(key: string): MemoryFile {
    const known = this.files.get(key);
    if (known instanceof MemoryFile) return known;
    const data = typeof known === 'string' ? Buffer.from(known, 'latin1') : known?.contents();
    const file = data === undefined ? new MemoryFile() : MemoryFile.durable(data);
    this.files.set(key, file);
    return file;
  }

  private claim(path: string, length: number): void {
    if (this.broken) throw Object.assign(new Error(`input/output error while writing ${path}`), { code: 'EIO' });
    if (this.bytesFree === undefined) return;
    if (length > this.bytesFree) throw new DiskFullError(path);
    this.bytesFree -= length;
  }
}

/** Without empty and `.` parts. */
export function normalizedPath(path: string): string {
  const parts = path.split('/').filter((part) => part !== '' && part !== '.');
  invariant(!parts.includes('..'), `the path ${path} leaves the disk`);
  return parts.join('/');
}
