import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Plugin } from 'esbuild';
import { bundleScript } from './bundle-script.ts';
import { type Destination, programsFolder, releaseIn } from './destination.ts';

/** Joins the launcher's parts into a script for V8's code cache, which `orrery-program.mjs` runs. Minified in a checkout too, because a process keeps its source in memory. */
export async function bundleLauncher({ folder }: Destination): Promise<void> {
  const entry = { specifier: 'main', source: join(folder, programsFolder, 'launcher-main.js') };
  const options = { packages: 'external' as const, alias: {}, plugins: [throughLoader] };
  await bundleScript(releaseIn(folder), `${programsFolder}/launcher-script.js`, [entry], options);
}

/** A script cannot `import` users' modules, and Node's compile cache knows nothing of it: the program that runs it does both. */
const throughLoader: Plugin = {
  name: "Node's module loader",
  setup: ({ onLoad }) =>
    onLoad({ filter: /\.js$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8')
        // The compiler wraps each specifier that is computed.
        .replace(/\bimport\((?=\s*__rewriteRelativeImportExtension)/g, 'bundleLoader.import(')
        .replace(/(?<![.\w])flushCompileCache\d*\(\s*\)/g, 'bundleLoader.flushCompileCache()')
        // Each part of a program makes the `require` that the script is given.
        .replace(/^import \{ createRequire as requireFrom \}.*/, ''),
    })),
};
