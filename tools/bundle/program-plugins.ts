import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import type { Plugin, ResolveResult } from 'esbuild';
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
    // Each question is a round trip to esbuild's process, which reads all directories on the way anew: so ask few, and each once.
    const answers = new Map<string, Promise<ResolveResult>>();
    onResolve({ filter: /^/ }, async ({ path, pluginData, ...importer }) => {
      if (importer.kind === 'entry-point' || pluginData === resolved) return undefined;
      const file = join(importer.resolveDir, path);
      if (/^\..*\.[jt]s$/.test(path) && isOurs(file) && existsSync(file)) return { path: file, sideEffects: false };
      const isSameEverywhere = /^(@orrery\/|node:)/.test(path) && importer.namespace === 'file';
      const question = [isSameEverywhere ? '' : importer.resolveDir, importer.kind, path].join('\0');
      const answer = answers.get(question) ?? resolve(path, { ...importer, pluginData: resolved });
      answers.set(question, answer);
      const found = await answer;
      // Nest asks for packages that only some of its users have.
      if (found.errors.length > 0) return { external: true };
      return isOurs(found.path) && !found.external ? { ...found, sideEffects: false } : found;
    });
  },
};

/** To import one of our own modules does nothing by itself. */
function isOurs(path: string): boolean {
  return !path.includes(`${sep}node_modules${sep}`);
}
