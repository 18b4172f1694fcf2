import { existsSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseJson } from '@orrery/api/simulation';
import { UsageError } from '@orrery/cluster/basics';
import { isClusterEntry } from '../../data-directory/cluster-entries.ts';
import { checkUnlocked, FolderLock } from '../../data-directory/folder-lock.driver.ts';
import { makeDataFolder } from '../../data-directory/folder-owner.driver.ts';
import { unfinishedImportFile } from '../../data-directory/initial-snapshot.ts';
import { keepPrivate } from '../../data-directory/private-files.driver.ts';
import { removeEntries } from '../../data-directory/remove-data.driver.ts';
import { entriesOf } from '../../host/entries-of.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { stopCluster } from '../down/down-command.driver.ts';

/** Of a new file system, and of the lock. */
const harmlessEntries = ['lost+found', 'run'];
/** Of `orrery image load`. */
const imageEntries = ['images', 'image-changes'];

/** The data directory that an import fills. It is filled in place, because it may be a mount point, or in a directory that is not the user's. */
export class ImportFolder {
  private readonly marker: string;

  constructor(
    private readonly root: string,
    private readonly terminal: Terminal,
  ) {
    this.marker = join(root, unfinishedImportFile);
  }

  /** Deletes what a killed import has left, and keeps what was added since. Throws `UsageError` for another directory that is not empty, and `FolderLockedError`. */
  async makeRoom(mayHaveImages: boolean): Promise<void> {
    const isRetry = existsSync(this.marker);
    if (isRetry) {
      checkUnlocked(this.root);
      const before = parseJson(readFileSync(this.marker, 'utf8'));
      await this.undo(Array.isArray(before) ? before : imageEntries);
    }
    const allowed = [...harmlessEntries, ...(mayHaveImages ? imageEntries : [])];
    if (entriesOf(this.root).some((name) => !allowed.includes(name) && (!isRetry || isClusterEntry(name))))
      throw new UsageError(
        `--from starts a new cluster, but ${this.root} is not empty; choose another name or directory, or omit --from to start what is there`,
      );
  }

  /** Runs `work` with the directory private and locked. If it fails, what it wrote is deleted. */
  async filledBy<T>(work: () => Promise<T>, isTemporary: boolean): Promise<T> {
    const { root } = this;
    const isNew = isTemporary || !existsSync(root);
    makeDataFolder(root);
    // Volumes keep their modes, so only the directory keeps others from their data and setuid files.
    await keepPrivate(root);
    const lock = await FolderLock.acquire(root, 'command');
    const before = entriesOf(root).filter((name) => name !== 'run');
    try {
      if (before.some((name) => isClusterEntry(name) && !imageEntries.includes(name)))
        throw new UsageError(`another command has filled ${root} meanwhile`);
      try {
        writeFileSync(this.marker, JSON.stringify(before), { mode: 0o600, flush: true });
        return await work();
      } catch (error) {
        await this.undo(before);
        if (isNew && existsSync(root) && entriesOf(root).length === 0) rmdirSync(root);
        throw error;
      }
    } finally {
      lock.release();
    }
  }

  /** The marker goes last, so that a retry finishes this. */
  private async undo(kept: readonly string[]): Promise<void> {
    const { leftovers } = await stopCluster(this.root, this.terminal);
    if (leftovers) throw new UsageError(leftovers);
    const isOwn = (name: string) => isClusterEntry(name) && ![...kept, unfinishedImportFile].includes(name);
    await removeEntries(this.root, entriesOf(this.root).filter(isOwn));
    rmSync(this.marker, { force: true });
  }
}
