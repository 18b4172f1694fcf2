import { hash } from 'node:crypto';
import { rmSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { type BuildOptions, build, type Metafile, type Plugin } from 'esbuild';
import { asciiSource } from './ascii-source.ts';
import { commonOptions } from './common-options.ts';
import { checkout, type Destination } from './destination.ts';
import { eitherNest } from './either-nest.ts';
import { compiledPath, onlyWhatIsUsed, placesOfModules } from './program-plugins.ts';
import { quickLoading } from './quick-loading.ts';
import { replaceFile } from './replace-file.ts';

const root = checkout.folder;

/** Ours, and those of others that only we use and that consist of many files or are ES modules only. */
const bundledInCheckout = /^(@orrery|@bufbuild|unbash|yaml)(\/|$)/;
/** Nest, and what it loads at each start. Its optional peers stay outside, and so does `reflect-metadata`, which is global. */
const bundledWithNest =
  /^(@nestjs\/(common|core|microservices)|iterare|tslib|uid|path-to-regexp|fast-safe-stringify)(\/|$)/;

export interface ScriptEntry {
  /** The name under which `loadEntry` finds it. */
  readonly specifier: string;
  /** An absolute path, or the name of a package. */
  readonly source: string;
}

/**
 * Bundles the sources of `entries` into one script for `load-product.cjs`, so that they share their classes and one code cache. It needs no
 * compiler output. `path` is relative to the destination's folder. Returns who imports what.
 */
export async function bundleScript(
  destination: Destination,
  path: string,
  entries: readonly ScriptEntry[],
  overrides: Pick<BuildOptions, 'packages' | 'alias' | 'plugins' | 'minifyWhitespace'> = {},
  finish: (script: string) => string | Promise<string> = asciiSource,
): Promise<Metafile> {
  const outfile = join(destination.folder, path);
  const lines = entries.map(
    ({ specifier, source }) => `exports[${JSON.stringify(specifier)}] = () => require(${JSON.stringify(source)});`,
  );
  const { outputFiles, metafile } = await build({
    // Not linked: Jest would decode the map anew for each test file in which an error's stack is read.
    ...commonOptions(destination, 'external'),
    stdin: { contents: lines.join('\n'), resolveDir: root },
    outfile,
    write: false,
    format: 'cjs',
    banner: { js: "(function (exports, require, bundleUrl, bundleLoader) { 'use strict';" },
    footer: { js: '})' },
    supported: { 'dynamic-import': false },
    define: { 'import.meta.url': 'bundleUrl' },
    // `module` is esbuild's default, which naming a condition would turn off.
    conditions: ['source', 'module'],
    tsconfig: join(root, 'tsconfig.base.json'),
    plugins: pluginsFor(destination, dirname(join(root, path))),
    ...overrides,
  });
  for (const file of outputFiles) {
    if (file.path !== outfile) replaceFile(file.path, file.contents);
    else if (replaceFile(outfile, withDigest(await finish(file.text))))
      rmSync(join(dirname(outfile), 'compiled'), { force: true, recursive: true });
  }
  return metafile;
}

/** A release contains its dependencies, and starts helpers from their bundles. A checkout has both beside it, and exports everything. */
function pluginsFor({ isRelease }: Destination, folder: string): Plugin[] {
  return isRelease
    ? [quickLoading, onlyWhatIsUsed, placesOfModules(folder, compiledPath)]
    : [quickLoading, eitherNest, othersOutside, placesOfModules(folder)];
}

const othersOutside: Plugin = {
  name: 'packages of others stay outside',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^[^./]/ }, ({ path }) =>
      bundledInCheckout.test(path) || bundledWithNest.test(path) || isAbsolute(path) ? undefined : { external: true },
    ),
};

/** The loader names the code cache after the script's last word. */
function withDigest(script: string): Uint8Array {
  return Buffer.from(`${script}// ${hash('sha256', script).slice(0, 16)}\n`);
}
