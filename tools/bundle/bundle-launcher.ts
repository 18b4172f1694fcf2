import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Metafile, Plugin } from 'esbuild';
import { bundleScript } from './bundle-script.ts';
import { type Destination, programsFolder, releaseIn } from './destination.ts';
import { filesReachedFrom, sliceableScript } from './script-slices.ts';

/** The code of services is behind the imports of their modules. */
const serviceModules = (names: string) => `^apps/(${names})/dist/[\\w-]+\\.module\\.js$`;
const otherCommands = '/(run-server\\.driver|run-worker|as-kube-apiserver\\.driver|supervise-rootless\\.driver)\\.js$';

/** What the launcher's commands may load, except for these modules. `orrery-program.mjs` chooses among them. */
const launcherSlices = {
  launcher: undefined,
  // It starts a container runtime of its own to remove pods.
  'launcher-of-processes': new RegExp(serviceModules('(?!container-runtime)[\\w-]+')),
  'simulated-nodes': new RegExp(
    `${serviceModules('storage|apiserver|controller-manager|scheduler|recorder|dashboard')}|${otherCommands}`,
  ),
};

/**
 * Joins the parts of the launcher and of `services` into a script for V8's code cache, which `run-script.mjs` runs. Minified in a checkout too, because a
 * process keeps its source in memory.
 */
export async function bundleLauncher(
  { folder }: Destination,
  services: readonly string[],
  { outputs }: Metafile,
): Promise<void> {
  const fileOf = (source: string) =>
    Object.keys(outputs).find((file) => outputs[file]?.entryPoint === source) ?? source;
  const launcher = fileOf('apps/orrery/dist/launcher-main.js');
  const mains = services.map((name) => ({ name, file: fileOf(`apps/${name}/dist/main.js`), omitted: undefined }));
  const slices = [
    ...Object.entries(launcherSlices).map(([name, omitted]) => ({ name, file: launcher, omitted })),
    ...mains,
  ];
  const entries = slices.map(({ name, file }) => ({
    specifier: name,
    source: join(folder, programsFolder, basename(file)),
  }));
  const contents = slices.map(({ name, file, omitted }) => [name, filesReachedFrom(outputs, file, omitted)] as const);
  const plugins = [throughLoader(mains.map(({ file }) => basename(file)))];
  // Unminified, each file begins with a comment.
  const options = { packages: 'external' as const, alias: {}, plugins, minifyWhitespace: false };
  await bundleScript(releaseIn(folder), `${programsFolder}/launcher-script.js`, entries, options, (script) =>
    sliceableScript(script, new Map(contents)),
  );
}

/** A script cannot `import` users' modules or `await` at its top, and Node's compile cache knows nothing of it: the program that runs it does all that. */
function throughLoader(mains: readonly string[]): Plugin {
  const adapted = (path: string) => {
    const source = readFileSync(path, 'utf8')
      // The compiler wraps each specifier that is computed.
      .replace(/\bimport\((?=\s*__rewriteRelativeImportExtension)/g, 'bundleLoader.import(')
      .replace(/(?<![.\w])flushCompileCache\d*\(\s*\)/g, 'bundleLoader.flushCompileCache()')
      // Each part of a program makes the `require` that the script is given.
      .replace(/^import \{ createRequire as requireFrom \}.*/, '');
    return mains.includes(basename(path)) ? source.replace(/^(.*)\bawait\s/s, '$1bundleLoader.running = ') : source;
  };
  return {
    name: "Node's module loader",
    setup: ({ onLoad }) => onLoad({ filter: /\.js$/ }, ({ path }) => ({ contents: adapted(path) })),
  };
}
