import { hash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { backedUpOptions } from '../../data-directory/earlier-defaults.ts';
import { migratedOptions } from '../../data-directory/released-files.driver.ts';
import type { ResolvedOptions } from '../../options/up-options.ts';
import { CommandError } from '../../terminal/terminal.ts';

export const FORMAT = 1;
export const files = {
  manifest: 'backup.json',
  storage: 'storage.db',
  keys: 'certificates.json',
  encryption: 'encryption.yaml',
};

/** Written last: a folder without it is no backup. */
export interface Manifest {
  readonly format: number;
  /** As the cluster was started. */
  readonly options: ResolvedOptions;
  /** It is of a deployment with real nodes, whose CIDRs no other cluster has. */
  readonly hasDeployedNodes?: boolean;
  /** SHA-256 of each file beside the storage file, which has its own. */
  readonly checksums: Readonly<Record<string, string>>;
}

/** The manifest of a backup, with the contents of its key files by name. Throws `CommandError`. */
export function readBackup(folder: string): Manifest & { readonly keys: ReadonlyMap<string, Buffer> } {
  const manifest = manifestIn(folder);
  const { checksums } = manifest;
  const names = [files.keys, ...(files.encryption in checksums ? [files.encryption] : [])];
  return { ...manifest, keys: new Map(names.map((name) => [name, checked(join(folder, name), checksums[name])])) };
}

function manifestIn(folder: string): Manifest {
  let manifest: Partial<Manifest> | null;
  try {
    // The decoder drops a byte order mark, which an editor may have added.
    manifest = JSON.parse(new TextDecoder().decode(readFileSync(join(folder, files.manifest))));
  } catch (cause) {
    const remedy = 'for a single file of storage there is orrery storage restore';
    throw new CommandError(`${folder} has no ${files.manifest} that is JSON in UTF-8; ${remedy}`, { cause });
  }
  if (manifest?.format !== FORMAT) {
    throw new CommandError(`the backup ${folder} has format ${manifest?.format}; this version reads format ${FORMAT}`);
  }
  if (!manifest.options?.storageReplicas || !manifest.checksums) {
    throw new CommandError(`${join(folder, files.manifest)} lacks the cluster's options or the checksums`);
  }
  return { ...(manifest as Manifest), options: backedUpOptions(migratedOptions(manifest.options)) };
}

function checked(path: string, checksum: string | undefined): Buffer {
  const content = existsSync(path) ? readFileSync(path) : undefined;
  if (content && hash('sha256', content) === checksum) return content;
  throw new CommandError(`${path} is ${content ? 'not as it was saved' : 'missing'}`);
}
