import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type ClusterSpec, type ConfigFile, fieldEntries } from '@orrery/cluster/basics';
import { FileDisk } from '@orrery/runtime';

const directory = 'config-files';

/** Secret and reloaded documents become files of the data directory: `config view` and backups know them only by their paths. */
export async function withSecretsStored(root: string, spec: ClusterSpec): Promise<ClusterSpec> {
  const paths: Record<string, string> = {};
  for (const [field, { flag, isSecret, isReloaded }] of fieldEntries) {
    const name = `${directory}/${flag}`;
    const file = spec[field] as ConfigFile | undefined;
    if (!(isSecret || isReloaded) || file === join(root, name)) continue;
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
