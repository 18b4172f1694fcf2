import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { build, type Metafile, type Plugin } from 'esbuild';
import { asciiSource } from './ascii-source.ts';
import { packageEntries } from './package-entries.ts';
import { productBundle, productCodeCache, productFolder } from './product-folder.ts';
import { placesOfModules } from './program-plugins.ts';

const root = join(import.meta.dirname, '../..');

/** Packages of others whose objects our packages hand to each other: test files need the same classes. */
const sharedPackages = ['@grpc/grpc-js', '@nestjs/common', '@nestjs/core', '@nestjs/microservices'];

/** Ours, and those of others that only we use and that consist of many files or are ES modules only. Nest stays outside: a program that uses ours brings its own, and both must be the same. */
const bundledPackages = /^(@orrery|@bufbuild|unbash|yaml)(\/|$)/;

/** Bundles the sources of all packages into one script, which loads in a fraction of the time of its thousands of files. Answers who imports what. */
export async function bundleProduct(): Promise<Metafile> {
  const entries = [...packageEntries(), ...sharedPackages.map((name) => ({ specifier: name, source: name }))];
  const lines = entries.map(
    ({ specifier, source }) => `doors[${JSON.stringify(specifier)}] = () => require(${JSON.stringify(source)});`,
  );
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    stdin: { contents: lines.join('\n'), resolveDir: root },
    outfile: productBundle,
    write: false,
    bundle: true,
    format: 'cjs',
    banner: { js: "(function (doors, require, bundleUrl) { 'use strict';" },
    footer: { js: '})' },
    supported: { 'dynamic-import': false },
    define: { 'import.meta.url': 'bundleUrl' },
    platform: 'node',
    target: 'node24',
    conditions: ['source'],
    tsconfig: join(root, 'tsconfig.base.json'),
    // Not linked: Jest would decode the map anew for each test file in which an error's stack is read.
    sourcemap: 'external',
    metafile: true,
    logLevel: 'error',
    plugins: [othersOutside, placesOfModules(productFolder)],
  });
  for (const file of outputFiles) if (file.path === productBundle) file.contents = Buffer.from(asciiSource(file.text));
  // V8 takes a code cache for any source of the same length.
  if (!outputFiles.every(({ path, contents }) => holds(path, contents)))
    rmSync(dirname(productCodeCache), { force: true, recursive: true });
  for (const { path, contents } of outputFiles) replaceFile(path, contents);
  if (!existsSync(productCodeCache)) makeCodeCache();
  for (const { specifier } of entries) {
    const facade = `module.exports = globalThis.productPackage(${JSON.stringify(specifier)});\n`;
    replaceFile(join(productFolder, `${specifier}.cjs`), Buffer.from(facade));
  }
  return metafile;
}

/** A product that cannot run a cluster gets none: the tests say what is wrong with it. */
function makeCodeCache(): void {
  const flags = process.execArgv.filter((flag) => !flag.startsWith('--inspect'));
  const program = join(import.meta.dirname, 'warm-product.ts');
  const { status, stdout } = spawnSync(process.execPath, [...flags, program], { maxBuffer: 1 << 28, timeout: 30_000 });
  if (status === 0) replaceFile(productCodeCache, stdout);
}

const othersOutside: Plugin = {
  name: 'packages of others stay outside',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^[^./]/ }, ({ path }) =>
      bundledPackages.test(path) || isAbsolute(path) ? undefined : { external: true },
    ),
};

function holds(path: string, contents: Uint8Array): boolean {
  return existsSync(path) && readFileSync(path).equals(contents);
}

/** At once for readers: another run may be loading it. */
function replaceFile(path: string, contents: Uint8Array): void {
  if (holds(path, contents)) return;
  mkdirSync(dirname(path), { recursive: true });
  const draft = `${path}.${process.pid}`;
  writeFileSync(draft, contents);
  renameSync(draft, path);
}
