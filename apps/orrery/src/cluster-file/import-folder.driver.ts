import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseJson } from '@orrery/api/simulation';
import { UsageError } from '@orrery/cluster/basics';
import { entriesOf } from '../clusters/known-clusters.driver.ts';
import { checkUnlocked, FolderLock } from '../data-folder/folder-lock.driver.ts';
import { makeDataFolder } from '../data-folder/folder-owner.driver.ts';
import { stopCluster } from '../down/down-command.driver.ts';
import { unfinishedImportFile } from '../launcher/initial-snapshot.ts';
import { removeDataFolder } from '../rootless/user-namespace.driver.ts';
import type { Terminal } from '../terminal/terminal.ts';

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

  /** Deletes what a killed import has left. Throws `UsageError` if the directory has anything else, and `FolderLockedError`. */
  async makeRoom(mayHaveImages: boolean): Promise<void> {
    if (existsSync(this.marker)) {
      checkUnlocked(this.root);
      const before = parseJson(readFileSync(this.marker, 'utf8'));
      await this.empty(Array.isArray(before) ? before : imageEntries);
    }
    const allowed = [...harmlessEntries, ...(mayHaveImages ? imageEntries : [])];
    if (entriesOf(this.root).some((name) => !allowed.includes(name)))
      throw new UsageError(
        `--from starts a new cluster, but ${this.root} is not empty; choose another name or directory, or omit --from to start what is there`,
      );
  }

  /** Runs `work` with the directory locked. If it fails, the directory is as before. */
  async filledBy<T>(work: () => Promise<T>, isTemporary: boolean): Promise<T> {
    const { root } = this;
    const isNew = isTemporary || !existsSync(root);
    makeDataFolder(root);
    const lock = await FolderLock.acquire(root, 'command');
    const before = entriesOf(root).filter((name) => name !== 'run');
    try {
      if (before.some((name) => ![...harmlessEntries, ...imageEntries].includes(name)))
        throw new UsageError(`another command has filled ${root} meanwhile`);
      try {
        writeFileSync(this.marker, JSON.stringify(before), { mode: 0o600, flush: true });
        return await work();
      } catch (error) {
        await this.empty(before);
        if (isNew) await removeDataFolder(root);
        throw error;
      }
    } finally {
      lock.release();
    }
  }

  /** The marker goes last, so that a retry finishes this. */
  private async empty(kept: readonly string[]): Promise<void> {
    const { leftovers } = await stopCluster(this.root, this.terminal);
    // Removing a directory with mounts in it would empty what is mounted there.
    if (leftovers) throw new UsageError(leftovers);
    for (const name of entriesOf(this.root))
      if (![...kept, 'lost+found', unfinishedImportFile].includes(name)) await removeDataFolder(join(this.root, name));
    rmSync(this.marker, { force: true });
  }
}
