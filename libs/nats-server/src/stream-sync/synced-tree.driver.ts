import { existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ignoring, openSyncable, syncFolder } from '@orrery/runtime';

/** Syncs the files that another process writes below a directory, and that it may delete at any time. */
export class SyncedTree {
  /** By path: each file as it was before its last sync. */
  private synced = new Map<string, { readonly inode: number; readonly version: string }>();
  private readonly top: string;

  /** `root` is on disk already, and the directory `path` below it need not be. Only the paths that `wanted` matches are synced. */
  constructor(
    private readonly root: string,
    path: string,
    private readonly wanted = /./,
  ) {
    this.top = join(root, path);
  }

  /** Resolves when what the files held at the call survives a power failure. Calls must not overlap. */
  async sync(): Promise<void> {
    const found: typeof this.synced = new Map();
    const [files, directories] = [new Set<string>(), new Set<string>()];
    // These calls are served from the kernel's caches, faster than the thread pool could take them.
    for (const path of this.list().filter((one) => this.wanted.test(one))) {
      const stats = statSync(path, { throwIfNoEntry: false });
      if (!stats?.isFile()) continue;
      const [before, version] = [this.synced.get(path), `${stats.size} ${stats.ctimeMs}`];
      const isNew = before?.inode !== stats.ino;
      if (isNew || before?.version !== version) files.add(path);
      if (isNew) for (const directory of this.directoriesOf(path)) directories.add(directory);
      found.set(path, { inode: stats.ino, version });
    }
    const syncs = [...[...files].map(syncFile), ...[...directories].map(syncFolder)];
    await Promise.all(syncs.map((sync) => sync.catch(ignoring('ENOENT'))));
    this.synced = found;
  }

  private list(directory = this.top): string[] {
    try {
      return readdirSync(directory, { withFileTypes: true }).flatMap((entry) =>
        entry.isDirectory() ? this.list(join(directory, entry.name)) : join(directory, entry.name),
      );
    } catch (error) {
      if (existsSync(directory)) throw error;
      return [];
    }
  }

  private directoriesOf(path: string): string[] {
    const parent = dirname(path);
    return parent.length > this.root.length ? [parent, ...this.directoriesOf(parent)] : [parent];
  }
}

async function syncFile(path: string): Promise<void> {
  const file = await openSyncable(path, 'r+');
  await file.datasync().finally(() => file.close());
}
