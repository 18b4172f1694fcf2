import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Plugin } from 'esbuild';
import { bundleScript } from './bundle-script.ts';
import { type Destination, programsFolder, releaseIn } from './destination.ts';

/** Each has an entry `NAME-main` among the programs, which `orrery-program.mjs` runs from `NAME-script.js`. */
export const servers = ['launcher', 'etcd'];

/** Joins the parts of each server into a script for V8's code cache. Minified in a checkout too, because a process keeps its source in memory. */
export async function bundleServers({ folder }: Destination): Promise<void> {
  const scripts = servers.map((name) => {
    const entry = { specifier: 'main', source: join(folder, programsFolder, `${name}-main.js`) };
    const options = { packages: 'external' as const, alias: {}, plugins: [throughLoader] };
    return bundleScript(releaseIn(folder), `${programsFolder}/${name}-script.js`, [entry], options);
  });
  await Promise.all(scripts);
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
