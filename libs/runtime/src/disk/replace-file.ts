import { chown, rename as renameOnce, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { syncFolder } from './sync-folder.ts';
import { hasCode } from './system-error.ts';

/** A draft is named `FILE.PID-COUNT` and this. A crash may leave one behind. */
export const draftSuffix = '.tmp~';

const renameTriesMax = 100;
const renameRetryMs = 20;
let draftCount = 0;

export interface ReplaceOptions {
  /** Default 0o600. */
  readonly mode?: number;
  /** Default: this process's user. */
  readonly owner?: { readonly uid: number; readonly gid: number } | undefined;
  /** With `false`, the file survives the death of the process, but not a power cut. */
  readonly syncs?: boolean;
  readonly signal?: AbortSignal;
  /** Called when the new content is on disk. If it throws, the file stays as it is. */
  readonly beforeRename?: (() => void) | undefined;
}

/** Readers see the old content or all of the new, also after a power cut. Several processes may replace one file at once. Its directory must exist. */
export async function replaceFile(
  path: string,
  content: string | Uint8Array | AsyncIterable<Uint8Array>,
  { mode = 0o600, owner, syncs = true, signal, beforeRename }: ReplaceOptions = {},
): Promise<void> {
  draftCount += 1;
  const draft = `${path}.${process.pid}-${draftCount}${draftSuffix}`;
  const write = () => writeFile(draft, content, { flag: 'wx', flush: syncs, mode, signal });
  try {
    // An earlier process with this ID has left it. It is not reused, because it may have another mode, or be a link.
    await write().catch((error: unknown) => (hasCode(error, 'EEXIST') ? rm(draft).then(write) : Promise.reject(error)));
    if (owner) await chown(draft, owner.uid, owner.gid);
    beforeRename?.();
    await rename(draft, path);
  } catch (error) {
    await rm(draft, { force: true });
    throw error;
  }
  if (syncs) await syncFolder(dirname(path));
}

/** Windows refuses while anybody has the target open: a reader or a virus scanner, for a moment. */
export async function rename(from: string, to: string): Promise<void> {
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
