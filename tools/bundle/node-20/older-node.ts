import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';
import type { Destination } from '../destination.ts';

/** Exports of Node's modules that Node 20 lacks. A file that imports one would not even load there. */
const laterExports: Readonly<Record<string, string>> = {
  'node:module': 'flushCompileCache',
  'node:zlib': 'createZstdDecompress',
};

/** Gives the importers of such an export the module of the same name in this folder. */
export const completedNodeModules: Plugin = {
  name: 'exports that Node 20 lacks',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^node:(module|zlib)$/ }, ({ path, importer }) => {
      const isOurs = /[\\/](apps|libs)[\\/][^\\/]+[\\/](dist|src)[\\/]/.test(importer);
      if (!isOurs || !readFileSync(importer, 'utf8').includes(laterExports[path] ?? path)) return undefined;
      return { path: join(import.meta.dirname, `${path.slice('node:'.length)}.mjs`) };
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
    entryPoints: [join(import.meta.dirname, 'built-ins.mjs')],
    outfile: join(folder, builtInsImport['#built-ins']),
    bundle: true,
    format: 'cjs',
    platform: 'node',
    minify: true,
    logLevel: 'error',
  });
}
