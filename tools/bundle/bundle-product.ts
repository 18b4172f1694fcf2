import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, type Plugin } from 'esbuild';
import { packagesIn } from '../format/workspaces.ts';
import { asciiSource } from './ascii-source.ts';
import { productBundle, productCodeCache, productFolder } from './product-folder.ts';

const root = join(import.meta.dirname, '../..');

/** Packages of others whose objects our packages hand to each other: all of them need the same classes. */
const sharedPackages = ['@grpc/grpc-js', '@nestjs/common', '@nestjs/core', '@nestjs/microservices'];

/** Ours, and those of others that consist of hundreds of files. */
const bundledPackages =
  /^(@orrery|@nestjs\/(common|core|microservices)|@grpc\/grpc-js|@bufbuild|rxjs|iterare|yaml)(\/|$)/;

interface Entry {
  /** As importers write it: `@orrery/proto/cri`. */
  readonly specifier: string;
  readonly source: string;
}

/** Bundles the sources of all packages into one script, which loads in a fraction of the time of its thousands of files. */
export async function bundleProduct(): Promise<void> {
  const entries = [...packageEntries(), ...sharedPackages.map((name) => ({ specifier: name, source: name }))];
  const lines = entries.map(
    ({ specifier, source }) => `export * as ${JSON.stringify(specifier)} from ${JSON.stringify(source)};`,
  );
  const { outputFiles } = await build({
    stdin: { contents: lines.join('\n'), resolveDir: root },
    outfile: productBundle,
    write: false,
    bundle: true,
    format: 'cjs',
    banner: { js: "(function (module, require) { 'use strict';" },
    footer: { js: '})' },
    supported: { 'dynamic-import': false },
    define: { 'import.meta.url': JSON.stringify(pathToFileURL(productBundle).href) },
    platform: 'node',
    target: 'node24',
    conditions: ['source'],
    tsconfig: join(root, 'tsconfig.base.json'),
    // Not linked: Jest would decode the map anew for each test file in which an error's stack is read.
    sourcemap: 'external',
    logLevel: 'error',
    plugins: [othersOutside, placesOfSources],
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
    onResolve({ filter: /^[^./]/ }, ({ path }) => (bundledPackages.test(path) ? undefined : { external: true })),
};

/** Modules find files, such as programs that they start, from where their source is. */
const placesOfSources: Plugin = {
  name: 'import.meta.url is that of the source',
  setup: ({ onLoad }) =>
    onLoad({ filter: /\/src\/.*\.ts$/ }, ({ path }) => {
      if (path.includes('/generated/')) return undefined;
      const source = readFileSync(path, 'utf8');
      if (!source.includes('import.meta.url')) return undefined;
      const place = JSON.stringify(pathToFileURL(path).href);
      return { contents: source.replaceAll('import.meta.url', place), loader: 'ts' };
    }),
};

function packageEntries(): Entry[] {
  const folders = ['libs', 'apps'].flatMap((layer) =>
    packagesIn(join(root, layer)).map((name) => join(root, layer, name)),
  );
  return folders.flatMap((folder) => {
    const { name, exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as {
      name: string;
      exports: Record<string, { source: string }>;
    };
    return Object.entries(exports).map(([path, { source }]) => ({
      specifier: name + path.slice(1),
      source: join(folder, source),
    }));
  });
}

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
