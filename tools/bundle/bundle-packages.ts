/**
 * Bundles the packages, and writes for each the module through which Node imports it from that bundle.
 *
 *   node tools/bundle/bundle-packages.ts
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { bundleProduct } from './bundle-product.ts';
import { loadEntry } from './load-product.cjs';
import { packageEntries } from './package-entries.ts';
import { productBundle } from './product-folder.ts';
import { relativeSpecifier } from './relative-specifier.ts';

const root = join(import.meta.dirname, '../..');
const loader = join(import.meta.dirname, 'load-product.cjs');

const { inputs } = await bundleProduct();
for (const { specifier, source, facade } of packageEntries()) {
  if (facade === undefined) continue;
  const pathTo = (file: string) => JSON.stringify(relativeSpecifier(dirname(facade), file));
  const names = Object.keys(loadEntry(productBundle, specifier));
  const lines = [
    ...nestOf(source).map((name) => `import ${JSON.stringify(name)};`),
    "import { fileURLToPath } from 'node:url';",
    `import { loadEntry } from ${pathTo(loader)};`,
    `const bundlePath = fileURLToPath(new URL(${pathTo(productBundle)}, import.meta.url));`,
    `export const { ${names.join(', ')} } = loadEntry(bundlePath, ${JSON.stringify(specifier)});`,
  ];
  mkdirSync(dirname(facade), { recursive: true });
  writeFileSync(facade, `${lines.join('\n')}\n`);
}

/** The modules of Nest that `source` loads. The bundle asks for them with `require`, which fails while a program's own `import` of them is under way. */
function nestOf(source: string): string[] {
  const reached = new Set([relativeSpecifier(root, source)]);
  for (const file of reached)
    for (const { path, kind } of inputs[file]?.imports ?? [])
      if (kind !== 'dynamic-import' && !path.includes('node_modules/')) reached.add(path);
  return [...reached].filter((path) => path.startsWith('@nestjs/'));
}
