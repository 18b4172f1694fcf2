import {
  chmodSync,
  closeSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  type Stats,
  writeFileSync,
} from 'node:fs';
import { chmod, lstat, readdir, rm } from 'node:fs/promises';
import { dirname, isAbsolute, join, posix } from 'node:path';
import { isMissing } from '../volumes/machine-files.driver.ts';

const linksMax = 40;
const separator = process.platform === 'win32' ? /[\\/]/ : '/';

/**
 * A path in a directory that local processes write to. Every method throws where a symbolic link leads out of that directory. The short ones are
 * synchronous, like the memory that they replace, so an advancing clock cannot time them out.
 */
export class ConfinedPath {
  constructor(
    private readonly directory: string,
    private readonly path = '',
  ) {}

  /** With its links unresolved, so that it stays valid when `..data` is swapped. */
  get text(): string {
    return join(this.directory, this.path);
  }

  below(path: string): ConfinedPath {
    return new ConfinedPath(this.directory, `${this.path}/${path}`);
  }

  /** Without links. It need not exist. */
  resolve(): string {
    const waiting = this.path.split(separator).reverse();
    const done: string[] = [];
    const leavesVolume = () => new Error(`${this.path} leads out of the volume`);
    let links = 0;
    for (let part = waiting.pop(); part !== undefined; part = waiting.pop()) {
      if (part === '..' && done.pop() === undefined) throw leavesVolume();
      if (part === '' || part === '.' || part === '..') continue;
      const next = join(this.directory, ...done, part);
      if (!statsOf(next)?.isSymbolicLink()) {
        done.push(part);
        continue;
      }
      const target = readlinkSync(next);
      if (isAbsolute(target) || ++links > linksMax) throw leavesVolume();
      waiting.push(...target.split(separator).reverse());
    }
    return join(this.directory, ...done);
  }

  kind(): 'missing' | 'folder' | 'file' {
    const stats = statsOf(this.resolve());
    if (stats === undefined) return 'missing';
    return stats.isDirectory() ? 'folder' : 'file';
  }

  /** Undefined for all but a regular file: opening a FIFO would block. */
  read(bytesMax: number, side?: 'end'): Uint8Array | undefined {
    const path = this.resolve();
    const stats = statsOf(path);
    if (!stats?.isFile()) return undefined;
    const data = new Uint8Array(Math.min(stats.size, bytesMax));
    const file = openSync(path, 'r');
    try {
      return data.subarray(0, readSync(file, data, 0, data.length, side ? stats.size - data.length : 0));
    } finally {
      closeSync(file);
    }
  }

  /** In place, so that a bind mount sees it. An equal file is left alone: a reader would find it empty for a moment. */
  write(data: Uint8Array, mode?: number): void {
    const path = this.resolve();
    if (statsOf(path)?.isFile() === false) throw new Error(`${this.path} is not a regular file`);
    const present = this.read(data.length + 1);
    mkdirSync(dirname(path), { recursive: true });
    if (!present || Buffer.compare(present, data) !== 0) writeFileSync(path, data);
    if (mode !== undefined) chmodSync(path, mode);
  }

  /** One that exists keeps its mode. */
  makeDirectory(mode = 0o755): void {
    const path = this.resolve();
    if (mkdirSync(path, { recursive: true }) !== undefined) chmodSync(path, mode | 0o700);
  }

  list(): string[] {
    return this.kind() === 'folder' ? readdirSync(this.resolve()).sort() : [];
  }

  /** With all below it. Of a link, only the link. */
  async remove(): Promise<void> {
    const parent = new ConfinedPath(this.directory, posix.dirname(this.path)).resolve();
    const name = posix.basename(this.path);
    if (name.split(separator).includes('..')) throw new Error(`${this.path} leads out of the volume`);
    const path = join(parent, name);
    const remove = () => rm(path, { recursive: true, force: true });
    await remove().catch(() => allowWrites(path).then(remove));
  }
}

/** Processes leave read-only directories, which only root can empty. */
async function allowWrites(path: string): Promise<void> {
  if (!(await lstat(path).catch(() => undefined))?.isDirectory()) return;
  await chmod(path, 0o700);
  for (const name of await readdir(path)) await allowWrites(join(path, name));
}

function statsOf(path: string): Stats | undefined {
  try {
    return lstatSync(path, { throwIfNoEntry: false });
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw error;
  }
}
