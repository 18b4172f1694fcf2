import { existsSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import {
  choicesOf,
  chosenComponents,
  currentState,
  defaultFlags,
  imageRecipes,
  localRegistry,
  recordImages,
  sbomFile,
  writeImages,
  writtenReplicas,
} from '@orrery/deploy';
import { systemProcesses } from '@orrery/runtime';
import type { Call } from '../../command-line/command.ts';
import { ownRoot } from '../../host/own-package.ts';
import { CommandError } from '../../terminal/terminal.ts';
import type { imageFlags } from './deployment-flags.ts';

/** `orrery deployment images`. */
export async function images({ operands: [directory = '', service], values, terminal }: Call<typeof imageFlags>) {
  const state = currentState(directory);
  const choices = choicesOf({ ...defaultFlags, ...state.flags }, [], state);
  if (values.push && choices.registry === localRegistry)
    throw new UsageError('--push needs a registry: name it with orrery deployment write --registry');
  const written = writtenReplicas(directory);
  const builtIn = chosenComponents(choices).flatMap(({ name, programs }) => (written.has(name) ? programs : []));
  const all = [...new Set([...builtIn, ...(state.services ?? []).map(({ name }) => name)])];
  if (service !== undefined && !all.includes(service))
    throw new UsageError(`${directory} has the images ${all.join(', ')}, and no "${service}"`);
  const only = service === undefined ? all : [service];

  using work = mkdtempDisposableSync(join(tmpdir(), 'orrery-images-'));
  const distribution = await distributionOf(only, work.path);
  const recipes = await imageRecipes(distribution, { only, deployment: directory, tag: values.tag });
  const target = join(directory, `${service ?? 'images'}.tar`);
  const lines: string[] = [];
  // Compressing Node takes longer than all the rest, and skopeo compresses what it pushes.
  const uncompressed = recipes.map((recipe) => ({ ...recipe, isCompressed: false }));
  writeImages(uncompressed, { target, registry: values.push ? choices.registry : undefined }, (text) =>
    lines.push(text),
  );
  await recordImages(directory, recipes);
  terminal.result({ archive: target, images: recipes.map(({ reference }) => reference) }, lines.join('\n'));
}

/** The package has its bundles. A checkout makes them from its sources, in `work`. */
async function distributionOf(programs: readonly string[], work: string) {
  const licensesIn = (folder: string) => ['LICENSE', 'NOTICE'].map((name) => join(folder, name));
  if (existsSync(join(ownRoot, sbomFile))) return { programs: ownRoot, licenses: licensesIn(join(ownRoot, '..')) };
  const bundler = join(ownRoot, 'tools/deploy/service-programs.ts');
  const { exitCode, stderr } = await systemProcesses.run(process.execPath, [bundler, work, ...programs]);
  if (exitCode !== 0) throw new CommandError(`the sources could not be bundled:\n${stderr.trim()}`);
  return { programs: work, licenses: licensesIn(ownRoot) };
}
