import { readdirSync, statSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { errorMessage } from '@orrery/runtime';
import { attempt, isDirectory } from '../manifests/manifest-files.driver.ts';
import { ManifestError } from '../manifests/parse-manifests.ts';
import { ClusterDump, checkFileSize } from './cluster-dump.ts';
import { isArchive, readArchive } from './dump-archive.driver.ts';
import { type DumpFile, dumpFile } from './dump-file.driver.ts';

/** Reads files, directories, archives, and standard input for `-`. Throws `ManifestError`. */
export async function readDumps(paths: readonly string[]): Promise<ClusterDump> {
  const dump = new ClusterDump();
  for (const path of paths) {
    const archive = addUnlessArchive(path, dump);
    if (archive === undefined) continue;
    await readArchive(archive, dump).catch((cause) => {
      throw cause instanceof ManifestError ? cause : new ManifestError(archive.name, errorMessage(cause), { cause });
    });
  }
  return dump;
}

/** Synchronous, and therefore without archives. Throws `ManifestError`. */
export function readUnpackedDump(path: string): ClusterDump {
  const dump = new ClusterDump();
  if (addUnlessArchive(path, dump)) throw new ManifestError(path, 'this is an archive: unpack it first');
  return dump;
}

function addUnlessArchive(path: string, dump: ClusterDump): DumpFile | undefined {
  if (path !== '-' && isDirectory(path)) {
    addDirectory(path, dump);
    return undefined;
  }
  const file = attempt(path, () => dumpFile(path));
  if (attempt(path, () => isArchive(file))) return file;
  checkFileSize(file.size, file.name);
  dump.addFile(file.read(0, file.size), file.name);
  return undefined;
}

/** Links to directories are not followed. */
function addDirectory(directory: string, dump: ClusterDump): void {
  const entries = attempt(directory, () => readdirSync(directory, { withFileTypes: true }));
  for (const entry of entries.sort((one, other) => (one.name < other.name ? -1 : 1))) {
    const name = join(directory, entry.name);
    if (entry.isDirectory()) addDirectory(name, dump);
    const stats = attempt(name, () => statSync(name, { throwIfNoEntry: false }));
    if (!stats?.isFile()) continue;
    const path = resolve(name).replaceAll(sep, '/');
    const wanted = dump.admit(path, stats.size, name);
    if (wanted === 0) continue;
    const bytes = attempt(name, () => dumpFile(name).read(stats.size - wanted, wanted));
    dump.addMember(path, bytes, name);
  }
}
