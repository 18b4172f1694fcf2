import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, type Plugin } from 'esbuild';
import type { Destination } from '../destination.ts';

/** Exports of Node's modules that Node 20 lacks. A file that imports one would not even load there. */
const laterExports: Readonly<Record<string, { readonly name: string; readonly completed: string }>> = {
  'node:module': { name: 'flushCompileCache', completed: import.meta.resolve('./module.mjs') },
  'node:zlib': { name: 'createZstdDecompress', completed: import.meta.resolve('./zlib.mjs') },
};

/** Gives the importers of such an export the completed module. */
export const completedNodeModules: Plugin = {
  name: 'exports that Node 20 lacks',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^node:(module|zlib)$/ }, ({ path, importer }) => {
      const later = laterExports[path];
      const isOurs = /[\\/](apps|libs)[\\/][^\\/]+[\\/](dist|src)[\\/]/.test(importer);
      if (later === undefined || !isOurs || !readFileSync(importer, 'utf8').includes(later.name)) return undefined;
      return { path: fileURLToPath(later.completed) };
    }),
};

/** The first statement of each file of a release: any of them may be the first that a process or a worker thread runs. A checkout has its own Node. */
export function builtInsPreamble({ isRelease }: Destination): string {
  return isRelease ? " if (parseInt(process.versions.node) < 22) require('#built-ins');" : '';
}

/** The `imports` of the `package.json` beside the bundle of built-ins. */
export const builtInsImport = { '#built-ins': './built-ins.cjs' };

export async function bundleBuiltIns(folder: string): Promise<void> {
  await build({
    entryPoints: [fileURLToPath(import.meta.resolve('./built-ins.mjs'))],
    outfile: join(folder, builtInsImport['#built-ins']),
    bundle: true,
    format: 'cjs',
    platform: 'node',
    minify: true,
    logLevel: 'error',
  });
}
