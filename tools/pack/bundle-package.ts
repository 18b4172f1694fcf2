import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { type BuildOptions, build } from 'esbuild';
import { asciiScripts } from '../bundle/ascii-source.ts';
import { onlyWhatIsUsed, placesOfModules } from '../bundle/program-plugins.ts';
import { quickLoading } from '../bundle/quick-loading.ts';
import { packagesIn } from '../format/workspaces.ts';
import { bundleBuiltIns, completedNodeModules, loadBuiltIns } from './node-20/older-node.ts';

const root = join(import.meta.dirname, '../..');
const entries = join(import.meta.dirname, 'entries');
/** Where the launcher looks for the programs; the package keeps the places of the checkout, so that modules find files in both. */
export const programsFolder = 'apps/orrery/dist/programs';

const common = {
  absWorkingDir: root,
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'node20',
  // Names stay, so that stack traces can be read.
  minifyWhitespace: true,
  minifySyntax: true,
  // Node prints the whole line of an uncaught error.
  lineLimit: 200,
  alias: { '@peculiar/x509': '@peculiar/x509/build/x509.es.js' },
  banner: {
    js: `import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url); ${loadBuiltIns}`,
  },
  metafile: true,
  logLevel: 'error',
} satisfies BuildOptions;

const plugins = [
  completedNodeModules,
  quickLoading,
  onlyWhatIsUsed,
  placesOfModules(join(root, programsFolder)),
  asciiScripts,
];

/** Bundles the programs and what users import into `folder`, from what the compiler has written. Answers the names of what users import. */
export async function bundlePackage(folder: string): Promise<string[]> {
  const doors = readdirSync(entries).map((file) => basename(file, '.ts'));
  await bundlePrograms(folder);
  await bundleDoors(folder, doors);
  await bundleBuiltIns(folder);
  return doors;
}

/** Bundles `orrery`, each service and their helpers into `folder`. Node 24 needs nothing else to run them. */
export async function bundlePrograms(folder: string): Promise<void> {
  const apps = packagesIn(join(root, 'apps'));
  const { metafile } = await build({
    ...common,
    entryPoints: Object.fromEntries(apps.map((app) => [app, join(root, 'apps', app, 'dist/main.js')])),
    outdir: join(folder, programsFolder),
    chunkNames: 'part-[hash]',
    splitting: true,
    plugins,
  });
  await bundleHelpers(folder, Object.keys(metafile.inputs));
}

/** One script for all doors, so that they share their classes and one code cache; each runs only its own modules. `load.cjs` runs it. */
async function bundleDoors(folder: string, doors: readonly string[]): Promise<void> {
  const contents = doors.map((door) => `exports.${door} = () => require('./${door}.ts');`).join('\n');
  await build({
    ...common,
    stdin: { contents, resolveDir: entries },
    outfile: join(folder, programsFolder, 'doors.js'),
    format: 'cjs',
    banner: { js: `(function (exports, require, bundleUrl) { 'use strict'; ${loadBuiltIns}` },
    footer: { js: '})' },
    supported: { 'dynamic-import': false },
    define: { 'import.meta.url': 'bundleUrl' },
    plugins,
  });
}

/** The programs that modules start from beside themselves, each in one small file. */
async function bundleHelpers(folder: string, modules: readonly string[]): Promise<void> {
  const helpers = modules
    .filter((path) => /^(apps|libs)\//.test(path))
    .flatMap((path) =>
      [...readFileSync(join(root, path), 'utf8').matchAll(/nodeProgram\(import\.meta\.url, '([\w-]+)'\)/g)].map(
        ([, name]) => join(dirname(path), `${name}.js`),
      ),
    );
  await build({
    ...common,
    entryPoints: Object.fromEntries(helpers.map((path) => [path.replace(/\.js$/, ''), join(root, path)])),
    outdir: folder,
    plugins: [completedNodeModules, quickLoading, onlyWhatIsUsed],
  });
}
