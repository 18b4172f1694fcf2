/** Builds the image of each service and of NATS into one archive, without a daemon. Needs what `npm run build` makes. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { imageRecipes, registryOf, sbomFile, writeImages } from '@orrery/deploy';
import { bundlePrograms } from '../bundle/bundle-programs.ts';
import { checkout, releaseIn } from '../bundle/destination.ts';
import { billOfMaterials } from '../pack/bill-of-materials.ts';
import { licenseFiles } from '../pack/package-manual.ts';

const usage =
  'usage: npm run images -- [FILE] [--deployment FOLDER] [--service NAME] [--push HOST[/PATH]] [--dockerfiles FOLDER]';

const programs = mkdtempSync(join(tmpdir(), 'orrery-images-'));
try {
  const options = {
    deployment: { type: 'string' },
    service: { type: 'string' },
    push: { type: 'string' },
    dockerfiles: { type: 'string' },
  } as const;
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const [target = join(import.meta.dirname, '../../dist/images.tar'), ...more] = positionals;
  if (more.length > 0) throw new Error('name one file');
  const registry = values.push === undefined ? undefined : registryOf('--push', values.push);

  await bundlePrograms(releaseIn(programs));
  writeFileSync(join(programs, 'package.json'), '{"type":"module"}\n');
  writeFileSync(join(programs, sbomFile), billOfMaterials());
  const licenses = licenseFiles.map((name) => join(checkout.folder, name));
  const only = values.service === undefined ? undefined : [values.service];
  const recipes = await imageRecipes({ programs, licenses }, only, values.deployment);
  writeImages(recipes, { target, registry, dockerfiles: values.dockerfiles }, (text) =>
    process.stdout.write(`${text}\n`),
  );
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : error}\n${usage}\n`);
  process.exitCode = 2;
} finally {
  rmSync(programs, { recursive: true, force: true });
}
