import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { replaceFile } from '@orrery/runtime';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { CommandError } from '../../terminal/terminal.ts';
import { asCaller, sudoCaller, userHome } from '../sudo.driver.ts';
import { KubeconfigDocument } from './kubeconfig-document.ts';

/** A cluster's entries in the user's kubeconfig. */
export interface MergedContext {
  readonly file: string;
  readonly context: string;
  /** The context that was current before; empty for none. */
  readonly previous: string;
}

const lockTriesMax = 100;
const lockRetryMs = 30;

export const userKubeconfigFile = (): string => join(userHome(), '.kube/config');

/** Throws `CommandError` where `merge` could not read the file. */
export function checkUserKubeconfig(file = userKubeconfigFile()): void {
  read(file);
}

/** Makes the cluster the current context of `~/.kube/config`. `former` is a merge that no `down` has undone. */
export function merge({ name, root, kubeconfig }: Cluster, former: MergedContext | undefined): Promise<MergedContext> {
  const context = `orrery-${name ?? createHash('sha256').update(root).digest('hex').slice(0, 8)}`;
  return addContext(userKubeconfigFile(), context, kubeconfig, former);
}

/** Adds the cluster and user of the file `kubeconfig` to `file`, as its current context. */
export function addContext(
  file: string,
  context: string,
  kubeconfig: string,
  former?: MergedContext,
): Promise<MergedContext> {
  asCaller(() => mkdirSync(dirname(file), { recursive: true, mode: 0o700 }));
  return change(file, (document) => {
    if (former) document.remove(former.context, former.previous);
    const previous = document.currentContext;
    document.add(context, readFileSync(kubeconfig, 'utf8'));
    return { file, context, previous };
  });
}

export async function unmerge({ file, context, previous }: MergedContext): Promise<void> {
  if (read(file).has(context)) await change(file, (document) => document.remove(context, previous));
}

function read(file: string): KubeconfigDocument {
  return new KubeconfigDocument(existsSync(file) ? readFileSync(file) : Buffer.alloc(0), file);
}

async function change<T>(file: string, edit: (document: KubeconfigDocument) => T): Promise<T> {
  // kubectl takes the same lock.
  const lock = `${file}.lock`;
  await takeLock(lock);
  try {
    const document = read(file);
    const result = edit(document);
    await replace(file, document.toString());
    return result;
  } finally {
    rmSync(lock, { force: true });
  }
}

/** Readers see the old file or the new one. A link stays a link, and under sudo the file stays its owner's. */
async function replace(file: string, text: string): Promise<void> {
  const old = statSync(file, { throwIfNoEntry: false });
  // Renaming over /dev/null would replace the device.
  if (old && !old.isFile()) return;
  const target = old ? realpathSync(file) : file;
  try {
    await replaceFile(target, text, { owner: process.getuid?.() === 0 ? (old ?? sudoCaller()) : undefined });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EBUSY') throw error;
    // The file is a mount, as in a dev container.
    writeFileSync(target, text, { flush: true });
  }
}

async function takeLock(lock: string): Promise<void> {
  for (let tries = 0; tries < lockTriesMax; tries++) {
    try {
      return writeFileSync(lock, '', { flag: 'wx' });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
      await sleep(lockRetryMs);
    }
  }
  throw new CommandError(`another process is changing the kubeconfig; if none is, remove ${lock}`);
}
