import { chownSync, lchownSync, lstatSync, mkdirSync, readdirSync, realpathSync, type Stats, statSync } from 'node:fs';
import { chmod, readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { ignoring } from '@orrery/runtime';
import { ignoreInGit } from '../host/git-ignore.driver.ts';
import { asCaller, sudoCaller } from '../host/sudo.driver.ts';
import { clusterPatterns } from './cluster-entries.ts';

/** Containers read what is in here with the rights that images and volumes give; the data folder above keeps others out. */
const foldersOfContainers: ReadonlySet<string> = new Set(['images', 'nodes', 'local-pods']);
/** This user may not change the cluster. Nothing was stopped. */
export class ForeignClusterError extends Error {
  override readonly name = 'ForeignClusterError';
  constructor(root: string, options?: ErrorOptions) {
    super(
      `the cluster in ${root} was started by another user, or with sudo; ` +
        '`sudo orrery down` stops it and returns your directory to you',
      options,
    );
  }
}

/** For `catch`: turns "permission denied" into a `ForeignClusterError`. */
export function explainingDenial(root: string): (error: NodeJS.ErrnoException) => never {
  return (error) => {
    const isDenied = (error.code === 'EACCES' || error.code === 'EPERM') && (process.getuid?.() ?? 0) !== 0;
    throw isDenied ? new ForeignClusterError(root, { cause: error }) : error;
  };
}

/** Makes the data folder, and keeps its contents out of git. Under sudo a new one is the caller's, and so are new folders above it where the caller may make them. */
export function makeDataFolder(root: string): void {
  const make = () => mkdirSync(root, { recursive: true, mode: 0o700 });
  try {
    asCaller(make);
  } catch (error) {
    const caller = sudoCaller();
    if (!caller) throw error;
    const parent = dirname(root);
    mkdirSync(parent, { recursive: true, mode: 0o755 });
    if (make() !== undefined) chownSync(root, caller.uid, caller.gid);
  }
  try {
    ignoreInGit(root, clusterPatterns);
  } catch (error) {
    // The writes that follow explain a full disk or another user's directory, and no key is written before them.
    if (!['ENOSPC', 'EDQUOT', 'EACCES', 'EROFS'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}

/**
 * Under sudo, gives root's files in the caller's data folder to the caller: the kubeconfig, the admin socket, logs and storage. That grants nothing
 * beyond the kubeconfig, with which they can run privileged pods. What is in the nodes' folders keeps the owners that images and volumes gave it.
 */
export function handOver(root: string): void {
  const caller = sudoCaller();
  const folder = statSync(root, { throwIfNoEntry: false });
  if (!caller || !folder || (folder.uid !== caller.uid && statSync(dirname(root)).uid !== caller.uid)) return;
  const top = realpathSync(root);
  /** By inode. The log collector keeps a second name for each log. */
  const namesSeen = new Map<number, number>();
  const hasUnseenName = ({ ino, nlink }: Stats): boolean => {
    const seen = (namesSeen.get(ino) ?? 0) + 1;
    namesSeen.set(ino, seen);
    return seen < nlink;
  };
  const visit = (path: string, depthMax: number): void => {
    try {
      const entry = lstatSync(path);
      // A mount, or a file with a name elsewhere, belongs to something outside the folder.
      if (entry.dev !== folder.dev || (entry.isFile() && entry.nlink > 1 && hasUnseenName(entry))) return;
      if (entry.uid === 0) lchownSync(path, caller.uid, caller.gid);
      if (!entry.isDirectory() || depthMax === 0) return;
      for (const name of readdirSync(path))
        visit(join(path, name), path === top && name === 'nodes' ? 1 : depthMax - 1);
    } catch (error) {
      // Services remove files meanwhile.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  };
  visit(top, Number.POSITIVE_INFINITY);
}

/**
 * Makes the data folder, and leaves all that it holds to its owner: keys, passwords and the cluster's objects. An earlier version may have left files that
 * others could read.
 */
export async function keepPrivate(dataFolder: string): Promise<void> {
  makeDataFolder(dataFolder);
  await restrict(dataFolder, foldersOfContainers);
}

async function restrict(folder: string, except: ReadonlySet<string>): Promise<void> {
  await chmod(folder, 0o700);
  for (const entry of await readdir(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (except.has(entry.name)) continue;
    if (entry.isDirectory()) await restrict(path, new Set()).catch(ignoring('ENOENT'));
    else if (entry.isFile()) await chmod(path, 0o600).catch(ignoring('ENOENT'));
  }
}
