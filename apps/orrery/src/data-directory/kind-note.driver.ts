import { existsSync, linkSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Marks the data directory of a cluster that `kind create cluster` has made. */
export interface KindNote {
  /** kind's name for the cluster. */
  readonly name: string;
  readonly nodes: readonly string[];
  /** False until the nodes have their labels and taints. */
  readonly isCreated: boolean;
}

const file = 'kind.json';

export function readKindNote(root: string): KindNote | undefined {
  const path = join(root, file);
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined;
}

/** False where the directory has one already. */
export function createKindNote(root: string, note: KindNote): boolean {
  const draft = writeDraft(root, note);
  try {
    linkSync(draft, join(root, file));
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  } finally {
    rmSync(draft);
  }
}

export function replaceKindNote(root: string, note: KindNote): void {
  renameSync(writeDraft(root, note), join(root, file));
}

function writeDraft(root: string, note: KindNote): string {
  const draft = join(root, `${file}.${process.pid}`);
  writeFileSync(draft, JSON.stringify(note), { mode: 0o600, flush: true });
  return draft;
}
