import { chmod, mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';

/** Containers read what is in here with the rights that images and volumes give; the data folder above keeps others out. */
const foldersOfContainers: ReadonlySet<string> = new Set(['images', 'nodes', 'local-pods']);

/**
 * Makes the data folder, and leaves all that it holds to its owner: keys, passwords and the cluster's objects. An earlier version may have left files that
 * others could read.
 */
export async function keepPrivate(dataFolder: string): Promise<void> {
  await mkdir(dataFolder, { recursive: true, mode: 0o700 });
  await restrict(dataFolder, foldersOfContainers);
}

async function restrict(folder: string, except: ReadonlySet<string>): Promise<void> {
  await chmod(folder, 0o700);
  for (const entry of await readdir(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (except.has(entry.name)) continue;
    if (entry.isDirectory()) await restrict(path, new Set()).catch(unlessGone);
    else if (entry.isFile()) await chmod(path, 0o600).catch(unlessGone);
  }
}

/** In an upgrade the services run meanwhile, and remove files. */
function unlessGone(error: NodeJS.ErrnoException): void {
  if (error.code !== 'ENOENT') throw error;
}
