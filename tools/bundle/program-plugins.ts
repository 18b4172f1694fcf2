import { existsSync, readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, join, sep } from 'node:path';
import type { Plugin, ResolveResult } from 'esbuild';
import { checkout } from './destination.ts';
import { relativeSpecifier } from './relative-specifier.ts';

const ourModules = /[\\/](apps|libs)[\\/][^\\/]+[\\/](dist|src)[\\/].*\.[jt]s$/;

/** Modules find files, such as programs that they start, from where they lie themselves. `folder` is that of the bundle; `placeOf` may name another place for a module. */
export function placesOfModules(folder: string, placeOf = (path: string) => path): Plugin {
  return {
    name: 'import.meta.url is that of the module',
    setup: ({ onLoad }) =>
      onLoad({ filter: ourModules }, ({ path }) => {
        const source = readFileSync(path, 'utf8');
        if (!source.includes('import.meta.url')) return undefined;
        const place = `new URL(${JSON.stringify(relativeSpecifier(folder, placeOf(path)))}, import.meta.url).href`;
        return { contents: source.replaceAll('import.meta.url', place), resolveDir: dirname(path), loader: 'default' };
      }),
  };
}

/** Nest imports the polyfill only in its index, which code splitting may put into a later part than a decorated class. */
export const metadataBeforeDecorators: Plugin = {
  name: "Nest's decorators load reflect-metadata",
  setup: ({ onLoad }) =>
    onLoad({ filter: /@nestjs[\\/].*\.decorator\.js$/ }, ({ path }) => ({
      // An import without names would not order the parts.
      contents: `require('reflect-metadata');${readFileSync(path, 'utf8')}`,
    })),
};

/** Where the compiler writes a source file of ours. */
export function compiledPath(source: string): string {
  return source.replace(/^(.*[\\/](?:apps|libs)[\\/][^\\/]+[\\/])src([\\/].*)\.ts$/, '$1dist$2.js');
}

/** Marks what has been resolved once, so that it is not resolved for ever. */
const resolved = Symbol('resolved');

export const onlyWhatIsUsed: Plugin = {
  name: 'only what is used',
  setup: ({ onResolve, resolve }) => {
    onResolve({ filter: /^\..*\.[jt]s$/ }, ({ path, kind, resolveDir }) => {
      const file = join(resolveDir, path);
      return kind !== 'entry-point' && isOurs(file) && existsSync(file)
        ? { path: file, sideEffects: false }
        : undefined;
    });
    // For each call of `resolve`, esbuild reads all directories on the way anew: so call it only for our packages, and once for each.
    const packages = new Map<string, Promise<ResolveResult>>();
    onResolve({ filter: /^@orrery\// }, async ({ path, kind, resolveDir, pluginData }) => {
      if (pluginData === resolved) return undefined;
      const found = packages.getOrInsertComputed(path, () => resolve(path, { kind, resolveDir, pluginData: resolved }));
      return { ...(await found), sideEffects: false };
    });
    // Nest asks for packages that only some of its users have.
    onResolve({ filter: /^[^./][^:]*$/ }, ({ path, importer }) =>
      importer.includes(`${sep}@nestjs${sep}`) && !isInstalled(path) ? { external: true } : undefined,
    );
  },
};

function isInstalled(specifier: string): boolean {
  const name = /^(@[^/]+\/)?[^/]+/.exec(specifier)?.[0] ?? specifier;
  return isBuiltin(specifier) || existsSync(join(checkout.folder, 'node_modules', name));
}

/** To import one of our own modules does nothing by itself. */
function isOurs(path: string): boolean {
  return !path.includes(`${sep}node_modules${sep}`);
}
