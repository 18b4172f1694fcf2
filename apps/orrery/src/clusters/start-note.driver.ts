import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { MergedContext } from '../kubeconfig/user-kubeconfig.driver.ts';

/** What `up` has done that `down` must undo. */
export interface StartNote {
  /** The data folder goes with the cluster. */
  readonly ephemeral?: boolean;
  readonly merged?: MergedContext;
}

const file = 'orrery-start.json';

export function readStartNote(root: string): StartNote {
  const path = join(root, file);
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};
}

export function writeStartNote(root: string, note: StartNote): void {
  const path = join(root, file);
  if (note.ephemeral || note.merged) {
    writeFileSync(`${path}.new`, JSON.stringify(note), { mode: 0o600 });
    renameSync(`${path}.new`, path);
  } else {
    rmSync(path, { force: true });
  }
}
