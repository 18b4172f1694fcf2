/**
 * Bundles the dashboard's page from its sources.
 *
 *   node tools/bundle/bundle-page.ts      for the checkout
 */
import { readdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { build } from 'esbuild';
import { checkout, type Destination } from './destination.ts';
import { replaceFile } from './replace-file.ts';

if (import.meta.main) await bundlePage(checkout);

export async function bundlePage({ folder }: Destination): Promise<void> {
  const outdir = join(folder, 'apps/dashboard/dist/page');
  const { outputFiles } = await build({
    absWorkingDir: join(checkout.folder, 'apps/dashboard/web'),
    entryPoints: { main: 'main.tsx', icon: 'design/icon.svg' },
    loader: { '.svg': 'copy' },
    outdir,
    chunkNames: 'part-[hash]',
    bundle: true,
    splitting: true,
    format: 'esm',
    target: ['chrome123', 'firefox128', 'safari17.5'],
    conditions: ['source', 'module'],
    minify: true,
    logLevel: 'error',
    write: false,
  });
  // main.css has the styles of all parts.
  const files = outputFiles.filter(({ path }) => !/part-\w+\.css$/.test(path));
  for (const { path, contents } of files) replaceFile(path, contents);
  const written = new Set(files.map(({ path }) => basename(path)));
  for (const name of readdirSync(outdir))
    if (/^part-\w+\.js$/.test(name) && !written.has(name)) rmSync(join(outdir, name), { force: true });
}
