import { rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type ClusterSpec, type ConfigFile, fieldEntries } from '@orrery/cluster/basics';
import { FileDisk } from '@orrery/runtime';

const directory = 'config-files';

/** Writes the files that a specification contains into the data directory, and names them instead: other users can read a launcher's arguments. */
export async function withFilesStored<T extends ClusterSpec>(root: string, spec: T): Promise<T> {
  const paths: Record<string, string> = {};
  for (const [field, { flag, kind }] of fieldEntries) {
    const name = `${directory}/${flag}`;
    const file = spec[field] as ConfigFile | undefined;
    if (!kind.file || (typeof file === 'string' && resolve(file) === join(root, name))) continue;
    if (typeof file !== 'object') {
      rmSync(join(root, name), { force: true });
      continue;
    }
    const { contentOf } = await import('@orrery/cluster/user-files');
    await new FileDisk(root).writeFile(name, contentOf(field, file));
    paths[field] = join(root, name);
  }
  return { ...spec, ...paths };
}
