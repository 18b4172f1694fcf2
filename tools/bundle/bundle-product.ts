import { spawnSync } from 'node:child_process';
import { join, relative } from 'node:path';
import type { Metafile } from 'esbuild';
import { bundleScript } from './bundle-script.ts';
import { checkout } from './destination.ts';
import { hasCodeCache } from './load-product.cjs';
import { packageEntries } from './package-entries.ts';
import { productBundle, productFolder } from './product-folder.ts';
import { replaceFile } from './replace-file.ts';

/** Packages of others whose objects our packages hand to each other: test files need the same classes. */
const sharedPackages = ['@grpc/grpc-js', '@nestjs/common', '@nestjs/core', '@nestjs/microservices'];

/** Writes the checkout's script, with all packages as its entries, and the modules through which our Jest imports them. Returns who imports what. */
export async function bundleProduct(): Promise<Metafile> {
  const entries = [...packageEntries(), ...sharedPackages.map((name) => ({ specifier: name, source: name }))];
  const metafile = await bundleScript(checkout, relative(checkout.folder, productBundle), entries);
  if (!hasCodeCache(productBundle)) warmUp();
  for (const { specifier } of entries) {
    const facade = `module.exports = globalThis.productPackage(${JSON.stringify(specifier)});\n`;
    replaceFile(join(productFolder, `${specifier}.cjs`), Buffer.from(facade));
  }
  return metafile;
}

/** A product that cannot run a cluster gets no code cache: the tests say what is wrong with it. */
function warmUp(): void {
  // V8's flags are part of the cache's key. With `-e SCRIPT`, the child would run the caller's script again.
  const flags = process.execArgv.filter((flag) => /^--(?!inspect|eval|print|input-type)/.test(flag));
  const program = join(import.meta.dirname, 'warm-product.ts');
  spawnSync(process.execPath, [...flags, program], { stdio: 'ignore', timeout: 30_000 });
}
