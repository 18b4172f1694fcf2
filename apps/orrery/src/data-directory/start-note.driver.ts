import { existsSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { MergedContext } from '../host/kubeconfig/user-kubeconfig.driver.ts';

/** What `up` has done that `down` must undo. */
export interface StartNote {
  /** The data folder goes with the cluster. */
  readonly ephemeral?: boolean;
  readonly merged?: MergedContext;
}

const file = 'orrery-start.json';

/** Empty in a copy of the directory: the context and the lifetime are the original's. */
export function readStartNote(root: string): StartNote {
  const path = join(root, file);
  if (!existsSync(path)) return {};
  const { origin, ...note } = JSON.parse(readFileSync(path, 'utf8'));
  return origin && origin.root !== root && origin.inode !== statSync(root).ino ? {} : note;
}

export function writeStartNote(root: string, note: StartNote): void {
  const path = join(root, file);
  if (note.ephemeral || note.merged) {
    writeFileSync(`${path}.new`, JSON.stringify({ ...note, origin: { root, inode: statSync(root).ino } }), {
      mode: 0o600,
    });
    renameSync(`${path}.new`, path);
  } else {
    rmSync(path, { force: true });
  }
}
