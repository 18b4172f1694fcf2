/**
 * Writes the part of the package's `dist` that the command `orrery` runs from, out of what `npm run build` has written.
 *
 *   node tools/pack/command-files.ts DIRECTORY      for the image of `--driver docker` in a checkout
 */
import { cpSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { bundlePrograms } from '../bundle/bundle-programs.ts';
import { checkout, releaseIn } from '../bundle/destination.ts';

/** Files of the checkout that modules or users look for, in the same places. */
const files = [
  'apps/orrery/bin',
  'apps/orrery/docker',
  'apps/orrery/go-clock',
  'k8s-manifests/examples/hello.yaml',
  'k8s-manifests/experiments/dying-pods.yaml',
  'libs/deploy/scripts',
  'proto/orrery',
];

if (import.meta.main) await writeCommandFiles(resolve(process.argv[2] ?? 'dist'));

export async function writeCommandFiles(dist: string): Promise<void> {
  await bundlePrograms(releaseIn(dist));
  for (const path of files) cpSync(join(checkout.folder, path), join(dist, path), { recursive: true });
  writeFileSync(join(dist, 'package.json'), `${JSON.stringify({ type: 'module' }, undefined, 2)}\n`);
}
