/**
 * Bundles the programs, `orrery` and each service, from what the compiler has written: a start then reads a dozen files instead of two
 * thousand. They share their parts, and `orrery` loads only those of the command at hand.
 *
 *   node tools/bundle/bundle-programs.ts
 */
import { readdirSync, rmSync, statSync } from 'node:fs';
import { resolve as absolute, join } from 'node:path';
import { build } from 'esbuild';
import { packagesIn } from '../format/workspaces.ts';
import { asciiScripts } from './ascii-source.ts';
import { onlyWhatIsUsed, placesOfModules } from './program-plugins.ts';
import { quickLoading } from './quick-loading.ts';

const apps = join(import.meta.dirname, '../../apps');
const folder = join(apps, 'orrery/dist/programs');
/** A running cluster still loads parts of the build that it was started with. */
const oldPartsKeptMs = 7 * 24 * 3600 * 1000;

const { metafile } = await build({
  entryPoints: Object.fromEntries(packagesIn(apps).map((name) => [name, join(apps, name, 'dist/main.js')])),
  outdir: folder,
  chunkNames: 'part-[hash]',
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node24',
  // CommonJS packages ask for Node's own modules in their way.
  banner: {
    js: "import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url);",
  },
  // Of a CommonJS package that is loaded later, importers would get no names.
  alias: { '@peculiar/x509': '@peculiar/x509/build/x509.es.js' },
  sourcemap: 'linked',
  metafile: true,
  logLevel: 'error',
  plugins: [quickLoading, onlyWhatIsUsed, placesOfModules(folder), asciiScripts],
});

const written = new Set(Object.keys(metafile.outputs).map((path) => absolute(path)));
for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
  const path = join(entry.parentPath, entry.name);
  if (entry.isFile() && !written.has(path) && statSync(path).mtimeMs < Date.now() - oldPartsKeptMs) rmSync(path);
}
