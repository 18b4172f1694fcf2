import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Disk, DiskFile } from './disk.ts';
import { FileDiskFile, fullOr } from './file-disk-file.ts';
import { draftSuffix, rename, replaceFile } from './replace-file.ts';
import { syncFolder } from './sync-folder.ts';
import { hasCode, ignoring } from './system-error.ts';

/** A folder of the machine's file system. Files and folders that it makes are their owner's only. */
export class FileDisk implements Disk {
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
    return await readFile(join(this.root, path)).catch(ignoring('ENOENT'));
  }

  async writeFile(path: string, data: Uint8Array, beforeRename?: () => void): Promise<void> {
    const file = join(this.root, path);
    await this.makeFolder(dirname(file));
    try {
      await replaceFile(file, data, { syncs: this.syncs, beforeRename });
    } catch (error) {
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
      return names.filter((name) => !name.endsWith(draftSuffix)).sort();
    } catch (error) {
      if (hasCode(error, 'ENOENT')) return [];
      throw error;
    }
  }

  async removeUnfinished(path: string): Promise<void> {
    const names = await readdir(join(this.root, path)).catch(() => []);
    for (const name of names) if (name.endsWith(draftSuffix)) await this.remove(join(path, name));
  }

  async remove(path: string): Promise<void> {
    const target = join(this.root, path);
    await rm(target, { recursive: true, force: true });
    await this.syncFolder(dirname(target)).catch(ignoring('ENOENT'));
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
