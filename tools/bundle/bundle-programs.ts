/**
 * Bundles the programs, `orrery` and each service, from what the compiler has written: a start then reads a dozen files instead of two
 * thousand. They share their parts, and `orrery` loads only those of the command at hand.
 *
 *   node tools/bundle/bundle-programs.ts      for the checkout
 */
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, extname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type BuildOptions, build, type Metafile, type Plugin } from 'esbuild';
import { packagesIn } from '../format/workspaces.ts';
import { asciiScripts } from './ascii-source.ts';
import { bundleLauncher } from './bundle-launcher.ts';
import { bundlePage } from './bundle-page.ts';
import { commonOptions, requirePreamble } from './common-options.ts';
import { checkout, type Destination, programsFolder } from './destination.ts';
import { compiledPath, metadataBeforeDecorators, onlyWhatIsUsed, placesOfModules } from './program-plugins.ts';
import { quickLoading, requiredModules } from './quick-loading.ts';
import { filesReachedFrom } from './script-slices.ts';
import { serviceProgram, servicePrograms } from './service-programs.ts';
import { sourceCommit } from './source-commit.ts';

const root = checkout.folder;
const plugins = [quickLoading, onlyWhatIsUsed];
/** A running cluster still loads parts of the build that it was started with. */
const oldPartsKeptMs = 7 * 24 * 3600 * 1000;

if (import.meta.main) await bundlePrograms(checkout);

/**
 * Writes all that the programs need to run. The checkout, the images and the package all get theirs from here, so a step that ships more
 * files with the programs, such as static assets, belongs here and writes below `outdir`.
 */
export async function bundlePrograms(destination: Destination): Promise<void> {
  const outdir = join(destination.folder, programsFolder);
  // The log collector sets V8's flags at its start, so no code cache would fit it.
  const services = packagesIn(join(root, 'apps')).filter((app) => app !== 'orrery' && app !== 'log-collector');
  const { metafile } = await build({
    ...moduleOptions(destination),
    entryPoints: {
      ...Object.fromEntries(services.map((service) => [service, serviceProgram(service)])),
      'log-collector': join(root, 'apps/log-collector/dist/main.js'),
      orrery: fileURLToPath(import.meta.resolve('./orrery-program.mjs')),
      'launcher-main': join(root, 'apps/orrery/dist/launcher-main.js'),
      'etcd-storage': join(root, 'apps/orrery/dist/other-tools/envtest/serve-storage.driver.js'),
      commands: join(root, 'apps/orrery/dist/main.js'),
    },
    outdir,
    chunkNames: 'part-[hash]',
    splitting: true,
    define: { ORRERY_COMMIT: JSON.stringify(sourceCommit(root)) },
    plugins: [
      servicePrograms,
      ...plugins,
      metadataBeforeDecorators,
      placesOfModules(join(root, programsFolder)),
      asciiScripts,
    ],
  });
  await bundlePage(destination);
  if (destination.isRelease) await completeRelease(destination, metafile);
  else removeOldParts(outdir, Object.keys(metafile.outputs));
  await Promise.all([bundleLauncher(destination, services, metafile), bundleEtcd(destination)]);
}

/**
 * Bundles each service by itself into a release's layout, straight from the sources and without a type check. Unlike shared parts, its file then changes
 * only with code that it imports.
 */
export async function bundleSeparately(destination: Destination, services: readonly string[]): Promise<void> {
  // `module` is esbuild's default, which naming a condition would turn off.
  const fromSources = { conditions: ['source', 'module'], tsconfig: join(root, 'tsconfig.base.json') };
  const { metafile } = await build({
    ...moduleOptions(destination),
    ...fromSources,
    entryPoints: Object.fromEntries(services.map((service) => [service, join(root, 'apps', service, 'src/main.ts')])),
    outdir: join(destination.folder, programsFolder),
    plugins: [...plugins, placesOfModules(join(root, programsFolder), compiledPath), asciiScripts],
  });
  if (services.includes('dashboard')) await bundlePage(destination);
  await completeRelease(destination, metafile, fromSources);
}

/** `programs.json` lists the files that each program may load, so that its image can leave out the others. */
async function completeRelease(destination: Destination, { inputs, outputs }: Metafile, options: BuildOptions = {}) {
  const programs = Object.keys(outputs).filter((file) => !basename(file).startsWith('part-'));
  const listed = programs.map((file) => [basename(file, '.js'), [...filesReachedFrom(outputs, file)]]);
  writeFileSync(join(destination.folder, 'programs.json'), JSON.stringify(Object.fromEntries(listed)));
  await bundleHelpers(destination, Object.keys(inputs), options);
}

/** envtest's etcd shares no parts until it runs storage: they would double the time of its start. */
async function bundleEtcd(destination: Destination): Promise<void> {
  const storageOutside: Plugin = {
    name: 'storage stays among the programs',
    setup: ({ onResolve }) =>
      onResolve({ filter: /\/serve-storage\.driver\.js$/ }, () => ({ path: './etcd-storage.js', external: true })),
  };
  await build({
    ...moduleOptions(destination),
    entryPoints: [join(root, 'apps/orrery/dist/etcd-main.js')],
    outdir: join(destination.folder, programsFolder),
    plugins: [storageOutside, requiredModules(/^node:(crypto|fs|util)$/), ...plugins],
  });
}

function moduleOptions(destination: Destination) {
  return {
    ...commonOptions(destination, 'linked'),
    format: 'esm',
    banner: { js: requirePreamble },
  } satisfies BuildOptions;
}

/** The programs that modules start from beside themselves, each in one small file. A checkout has the compiler's output in those places. */
async function bundleHelpers(
  destination: Destination,
  modules: readonly string[],
  options: BuildOptions,
): Promise<void> {
  const helpers = modules
    .filter((path) => /^(apps|libs)\//.test(path))
    .flatMap((path) =>
      [...readFileSync(join(root, path), 'utf8').matchAll(/nodeProgram\(import\.meta\.url, '([\w-]+)'\)/g)].map(
        ([, name]) => join(dirname(path), name + extname(path)),
      ),
    );
  await build({
    ...moduleOptions(destination),
    ...options,
    entryPoints: Object.fromEntries(
      helpers.map((path) => [compiledPath(`./${path}`).slice('./'.length, -'.js'.length), join(root, path)]),
    ),
    outdir: destination.folder,
    plugins,
  });
}

function removeOldParts(folder: string, outputs: readonly string[]): void {
  const written = new Set(outputs.map((path) => resolve(root, path)));
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    if (entry.isFile() && !written.has(path) && statSync(path).mtimeMs < Date.now() - oldPartsKeptMs) rmSync(path);
  }
}
