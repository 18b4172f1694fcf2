import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fieldOfFlag, listed, readSpec, type SpecField, specOfFlags, UsageError } from '@orrery/cluster';
import {
  choicesOf,
  chosenComponents,
  defaultFlags,
  deployedService,
  imageRecipes,
  localRegistry,
  projectFilesOf,
  readState,
  sbomFile,
  writeDeployment,
  writeImages,
} from '@orrery/deploy';
import type { Call } from '../../command-line/command.ts';
import { ownRoot } from '../../host/own-package.ts';
import { importUserServices } from '../../launcher/user-services/import-user-services.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { componentFlags, type deploymentFlags } from './deployment-flags.ts';

/** `orrery deployment write`. */
export async function write({ operands: [folder = ''], given = {}, values, terminal }: Call<typeof deploymentFlags>) {
  const among = (known: object) => Object.fromEntries(Object.entries(given).filter(([name]) => name in known));
  const reset = listed(values.reset ?? '');
  const command = {
    folder,
    flags: among(defaultFlags),
    serviceFiles: values.service?.map((file) => resolve(file)) ?? (reset.includes('service') ? [] : undefined),
    config: values.config === undefined ? undefined : readSpec(values.config),
    spec: specOfFlags(among(componentFlags)),
    reset: reset.filter((flag) => flag !== 'service').map(componentField),
    warn: (warning: string) => terminal.warn(warning),
  };
  await writeDeployment(command, async (files) =>
    (await importUserServices(files).catch((cause: unknown) => suggestBundling(cause, files))).map((one) =>
      deployedService(one, projectFilesOf(one.file).digest),
    ),
  );
  terminal.result({ directory: folder }, `written to ${folder}, with the cluster's keys`);
}

function componentField(flag: string): SpecField {
  const field = Object.hasOwn(componentFlags, flag) ? fieldOfFlag(flag) : undefined;
  if (field !== undefined) return field;
  throw new UsageError(`--reset takes service, or flags of the components such as kubelet-config; not "${flag}"`);
}

/** This command takes only files that Node can run as they are. */
function suggestBundling(cause: unknown, files: readonly string[]): never {
  const hasSources = files.every((file) => existsSync(file)) && files.some((file) => /\.[cm]?tsx?$/.test(file));
  if (!(cause instanceof UsageError && hasSources)) throw cause;
  const advice = 'to deploy sources without building them, use npm run deployment in a checkout of Orrery';
  throw new UsageError(`${cause.message}\n${advice}`, { cause });
}

/** `orrery deployment images`. */
export async function images(directory: string, pushes: boolean, terminal: Terminal): Promise<void> {
  const state = readState(directory);
  if (state === undefined) throw new UsageError(`${directory} holds no deployment; orrery deployment write makes one`);
  const choices = choicesOf({ ...defaultFlags, ...state.flags }, [], state);
  if (pushes && choices.registry === localRegistry)
    throw new UsageError('--push needs a registry: name it with orrery deployment write --registry');
  if (!existsSync(join(ownRoot, sbomFile)))
    throw new UsageError('images are built from the installed package; in a checkout, use npm run images');
  const names = new Set(chosenComponents(choices).flatMap((component) => component.programs));
  for (const { name } of state.services ?? []) names.add(name);
  const licenses = ['LICENSE', 'NOTICE'].map((name) => join(ownRoot, '..', name));
  const recipes = await imageRecipes({ programs: ownRoot, licenses }, [...names], directory);
  const target = join(directory, 'images.tar');
  const lines: string[] = [];
  writeImages(recipes, { target, registry: pushes ? choices.registry : undefined }, (text) => lines.push(text));
  terminal.result({ archive: target, images: recipes.map(({ reference }) => reference) }, lines.join('\n'));
}
