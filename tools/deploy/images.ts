/** Builds the image of each service and of NATS into one archive, without a daemon. Needs what `npm run build` makes. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { components, currentState, imageOf, imageRecipes, recordImages, registryOf, writeImages } from '@orrery/deploy';
import { bundlePrograms } from '../bundle/bundle-programs.ts';
import { checkout, releaseIn } from '../bundle/destination.ts';
import { licenseFiles } from '../pack/package-manual.ts';
import { writeBesidePrograms, writeServicePrograms } from './service-programs.ts';

const usage =
  'usage: npm run images -- [FILE] [--deployment FOLDER] [--service NAME] [--tag TAG] [--push HOST[/PATH]] [--dockerfiles FOLDER]';

const work = mkdtempSync(join(tmpdir(), 'orrery-images-'));
try {
  const text = { type: 'string' } as const;
  const options = { deployment: text, service: text, tag: text, push: text, dockerfiles: text };
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const { deployment, service, tag, dockerfiles } = values;
  const [target = join(import.meta.dirname, '../../dist/images.tar'), ...more] = positionals;
  if (more.length > 0) throw new Error('name one file');
  const registry = values.push === undefined ? undefined : registryOf('--push', values.push);
  if (deployment !== undefined) currentState(deployment);

  const only = service === undefined ? undefined : [service];
  const [programs, command] = [join(work, 'services'), join(work, 'command')];
  mkdirSync(programs);
  await writeServicePrograms(programs, only ?? [...new Set(components.flatMap((one) => one.programs))]);
  if (only?.includes('orrery') ?? true) {
    await bundlePrograms(releaseIn(command));
    writeBesidePrograms(command);
  }
  const licenses = licenseFiles.map((name) => join(checkout.folder, name));
  const recipes = await imageRecipes({ programs, command, licenses }, { only, deployment, tag });
  // `k8s-manifests` and the monitors name the version.
  const aliases = tag === undefined ? recipes.map((one) => ({ ...one, reference: imageOf(one.program) })) : [];
  writeImages([...recipes, ...aliases], { target, registry, dockerfiles }, (line) => process.stdout.write(`${line}\n`));
  if (deployment !== undefined) await recordImages(deployment, recipes);
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : error}\n${usage}\n`);
  process.exitCode = 2;
} finally {
  rmSync(work, { recursive: true, force: true });
}
