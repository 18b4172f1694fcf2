import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packagesIn } from '../format/workspaces.ts';

const root = join(import.meta.dirname, '../..');

/** One thing that a package of the workspace exports. */
export interface PackageEntry {
  /** As importers write it: `@orrery/proto/cri`. */
  readonly specifier: string;
  readonly source: string;
  /** The module that Node loads, which hands out what the bundle has. Where a package names none, Node loads its compiled modules. */
  readonly facade: string | undefined;
}

interface Manifest {
  readonly name: string;
  readonly exports?: Record<string, { readonly source: string; readonly 'module-sync'?: string }>;
}

export function packageEntries(): PackageEntry[] {
  const folders = ['libs', 'apps'].flatMap((layer) =>
    packagesIn(join(root, layer)).map((name) => join(root, layer, name)),
  );
  return folders.flatMap((folder) => {
    const { name, exports = {} } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;
    return Object.entries(exports).map(([path, { source, 'module-sync': facade }]) => ({
      specifier: name + path.slice(1),
      source: join(folder, source),
      facade: facade && join(folder, facade),
    }));
  });
}
