/**
 * Bundles the packages, and writes for each the module through which Node imports it from that bundle.
 *
 *   node tools/bundle/bundle-packages.ts
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build } from 'esbuild';
import { bundleProduct } from './bundle-product.ts';
import { productPackage } from './load-product.ts';
import { packageEntries } from './package-entries.ts';
import { productFolder } from './product-folder.ts';
import { placesOfModules } from './program-plugins.ts';
import { relativeSpecifier } from './relative-specifier.ts';

const root = join(import.meta.dirname, '../..');
/** JavaScript, since test runners read no types outside of their project. */
const loader = join(productFolder, 'load-product.mjs');

const { inputs } = await bundleProduct();
await build({
  entryPoints: [join(import.meta.dirname, 'load-product.ts')],
  outfile: loader,
  bundle: true,
  format: 'esm',
  platform: 'node',
  plugins: [placesOfModules(productFolder)],
  logLevel: 'error',
});
for (const { specifier, source, facade } of packageEntries()) {
  if (facade === undefined) continue;
  const lines = [
    ...nestOf(source).map((name) => `import ${JSON.stringify(name)};`),
    `import { productPackage } from ${JSON.stringify(relativeSpecifier(dirname(facade), loader))};`,
    `export const { ${Object.keys(productPackage(specifier)).join(', ')} } = productPackage(${JSON.stringify(specifier)});`,
  ];
  mkdirSync(dirname(facade), { recursive: true });
  writeFileSync(facade, `${lines.join('\n')}\n`);
}

/** The modules of Nest that `source` loads. The bundle asks for them with `require`, which fails while a program's own `import` of them is under way. */
function nestOf(source: string): string[] {
  const reached = new Set([relativeSpecifier(root, source)]);
  for (const file of reached)
    for (const { path, kind } of inputs[file]?.imports ?? []) if (kind !== 'dynamic-import') reached.add(path);
  return [...reached].filter((path) => path.startsWith('@nestjs/'));
}
