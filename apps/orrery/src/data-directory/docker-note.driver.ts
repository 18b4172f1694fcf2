import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';

/** Marks the data directory of a cluster of `--driver docker`, whose data is in a volume of the engine. */
export interface DockerNote {
  readonly format: 1;
  readonly container: string;
  /** Absent for an ephemeral cluster without forks: its volume is anonymous, and goes with its container. */
  readonly volume?: string | undefined;
  /** Forks have their directories in the volume of their original. */
  readonly isShared?: boolean;
  /** The cluster's name in the container. Absent: it is in the default directory there. */
  readonly name?: string | undefined;
  /** As `--driver-image` gave it. */
  readonly image?: string | undefined;
  /** The API's port on this host. */
  readonly port: number;
  /** As `--port` gave it. */
  readonly givenPort?: number | undefined;
  /** The files of this host that each start sends, by the flag that names them. */
  readonly files?: Readonly<Record<string, string>>;
  /** The process with which the cluster stops. */
  readonly owner?: number | undefined;
}

export const dockerNoteFile = 'docker.json';

/** `undefined` for any other directory. Throws `UsageError`. */
export function readDockerNote(root: string): DockerNote | undefined {
  const path = join(root, dockerNoteFile);
  if (!existsSync(path)) return undefined;
  let note: DockerNote;
  try {
    note = JSON.parse(readFileSync(path, 'utf8'));
  } catch (cause) {
    throw new UsageError(`cannot read ${path}: ${(cause as Error).message}`, { cause });
  }
  if (note?.format !== 1) throw new UsageError(`${path} is damaged, or a later release of Orrery wrote it`);
  return note;
}

export function writeDockerNote(root: string, note: DockerNote): void {
  replacePrivately(join(root, dockerNoteFile), JSON.stringify(note));
}

/** Readers see the old content or the new one. */
export function replacePrivately(path: string, content: string): void {
  const draft = `${path}.${process.pid}`;
  writeFileSync(draft, content, { mode: 0o600, flush: true });
  renameSync(draft, path);
}
