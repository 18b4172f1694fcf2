import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { ImageRecipe } from '@orrery/container-runtime';
import { programFileOf } from '../plan/components.ts';

export const home = '/opt/orrery';
export const sbomFile = 'sbom.cdx.json';

/** What the package has for importers, and its compile cache, which is the host's. */
const notForCommand = /^types\/|\/programs\/(compiled\/|product\.)/;

/** The `orrery` command with all services, from a directory of release bundles. */
export function commandFiles(directory: string): ImageRecipe['files'] {
  return filesIn(directory, (path) => !notForCommand.test(path));
}

/** One service: the bundles that it may load, its own helpers and assets, and the helpers of libraries. */
export function serviceFiles(directory: string, service: string): ImageRecipe['files'] {
  const bundles: readonly string[] = JSON.parse(readFileSync(join(directory, 'programs.json'), 'utf8'))[service];
  const programs = posix.relative(home, posix.dirname(programFileOf(service)));
  const needed = new Set(['package.json', sbomFile, ...bundles.map((name) => `${programs}/${name}`)]);
  return filesIn(
    directory,
    (path) => needed.has(path) || path.startsWith(`apps/${service}/dist/`) || /^libs\/[^/]+\/dist\//.test(path),
  );
}

function filesIn(directory: string, isWanted: (path: string) => boolean): ImageRecipe['files'] {
  const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((path) => isWanted(path) && statSync(join(directory, path)).isFile())
    .sort();
  return Object.fromEntries(paths.map((path) => [join(home, path), { content: readFileSync(join(directory, path)) }]));
}
