import { mkdir, readdir, readFile, rename as renameOnce, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Disk, type DiskFile, DiskFullError } from './disk.ts';
import { FileDiskFile } from './file-disk-file.ts';
import { syncFolder } from './sync-folder.ts';
import { hasCode } from './system-error.ts';

/** Files being written by `writeFile` end so; what a crash left of them is never listed. */
const TEMPORARY = '.tmp~';

const renameTriesMax = 100;
const renameRetryMs = 20;

/** A folder of the machine's file system. Files and folders that it makes are their owner's only. */
export class FileDisk implements Disk {
  private temporaryCount = 0;
  private readonly syncs: boolean;

  /** With `syncs: false` nothing waits for the device: what was written survives the death of the process, but not a power cut. */
  constructor(
    private readonly root: string,
    { syncs = true } = {},
  ) {
    this.syncs = syncs;
  }

  async open(path: string): Promise<DiskFile> {
    const file = join(this.root, path);
    try {
      return await FileDiskFile.open(file, this.syncs);
    } catch (error) {
      if (!hasCode(error, 'ENOENT')) throw fullOr(error, path);
    }
    await this.makeFolder(dirname(file));
    try {
      const made = await FileDiskFile.open(file, this.syncs);
      await this.syncFolder(dirname(file));
      return made;
    } catch (error) {
      throw fullOr(error, path);
    }
  }

  async readFile(path: string): Promise<Uint8Array | undefined> {
    try {
      return await readFile(join(this.root, path));
    } catch (error) {
      if (hasCode(error, 'ENOENT')) return undefined;
      throw error;
    }
  }

  async writeFile(path: string, data: Uint8Array): Promise<void> {
    const file = join(this.root, path);
    this.temporaryCount += 1;
    const temporary = `${file}.${this.temporaryCount}${TEMPORARY}`;
    await this.makeFolder(dirname(file));
    try {
      await writeFile(temporary, data, { flush: this.syncs, mode: 0o600 });
      await rename(temporary, file);
      await this.syncFolder(dirname(file));
    } catch (error) {
      await rm(temporary, { force: true });
      throw fullOr(error, path);
    }
  }

  async rename(from: string, to: string): Promise<void> {
    const target = join(this.root, to);
    await this.makeFolder(dirname(target));
    await rename(join(this.root, from), target);
    await this.syncFolder(dirname(target));
  }

  async list(path: string): Promise<string[]> {
    try {
      const names = await readdir(join(this.root, path));
      return names.filter((name) => !name.endsWith(TEMPORARY)).sort();
    } catch (error) {
      if (hasCode(error, 'ENOENT')) return [];
      throw error;
    }
  }

  async removeUnfinished(path: string): Promise<void> {
    const names = await readdir(join(this.root, path)).catch(() => []);
    for (const name of names) if (name.endsWith(TEMPORARY)) await this.remove(join(path, name));
  }

  async remove(path: string): Promise<void> {
    const target = join(this.root, path);
    await rm(target, { recursive: true, force: true });
    try {
      await this.syncFolder(dirname(target));
    } catch (error) {
      if (!hasCode(error, 'ENOENT')) throw error;
    }
  }

  private async syncFolder(folder: string): Promise<void> {
    if (this.syncs) await syncFolder(folder);
  }

  /** A new folder survives a power cut only after its parent has been synced. */
  private async makeFolder(folder: string): Promise<void> {
    try {
      const first = await mkdir(folder, { recursive: true, mode: 0o700 });
      if (first !== undefined) await this.syncFolder(dirname(first));
    } catch (error) {
      throw fullOr(error, folder);
    }
  }
}

/** Windows refuses while anybody has the target open: a reader or a virus scanner, for a moment. */
async function rename(from: string, to: string): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      return await renameOnce(from, to);
    } catch (error) {
      const isInUse = process.platform === 'win32' && ['EPERM', 'EACCES', 'EBUSY'].some((code) => hasCode(error, code));
      if (!isInUse || tries === renameTriesMax) throw error;
      await sleep(renameRetryMs);
    }
  }
}

function fullOr(error: unknown, path: string): unknown {
  return hasCode(error, 'ENOSPC') || hasCode(error, 'EDQUOT') ? new DiskFullError(path, { cause: error }) : error;
}
