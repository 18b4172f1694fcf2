import { mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { flagsOfSpec, flagWords, specOfFlags, UsageError } from '@orrery/cluster/basics';
import type { Call } from '../../command-line/command.ts';
import { defaultValues } from '../../command-line/command-line.ts';
import { runChoiceOf } from '../../commands/image/run-choice.driver.ts';
import { writeScriptsRunChoice } from '../../data-directory/run-choice-file.driver.ts';
import { ownCommand } from '../../host/own-package.ts';
import { refuseLocalBinaries } from '../../options/local-binary-flags.ts';
import { runObstacle } from '../../options/pod-api.ts';
import { flagsToRemember } from '../../options/remembered-flags.ts';
import { clusterFlags } from '../../options/up-flags.ts';
import { optionsOfSpec } from '../../options/up-options.ts';
import { writeScripts } from '../wrapper-scripts/script-files.driver.ts';
import { scriptFormat } from '../wrapper-scripts/script-format.ts';
import { type kindFlags, scriptFlags, usesDocker } from './kind-flags.ts';

/** Writes `DIR/kind`. A binary of `--run` need not exist yet: suites build it after they have created the cluster. */
export async function writeKind({
  values,
  given = {},
  operands: [directory = ''],
  terminal,
}: Call<typeof kindFlags>): Promise<void> {
  const driver = usesDocker(given) ? { driver: 'docker', 'driver-image': given['driver-image'] } : undefined;
  const flags = {
    ...(driver && { containers: 'runc' }),
    ...Object.fromEntries(Object.entries(given).filter(([name]) => name in scriptFlags)),
  };
  const options = optionsOfSpec(specOfFlags({ ...defaultValues(clusterFlags), ...flags }));
  if (driver) refuseLocalBinaries(given);
  const obstacle = values.run && runObstacle(options);
  if (obstacle) throw new UsageError(obstacle);
  const choice = runChoiceOf(values);
  const folder = resolve(directory);
  const choiceFolder = join(folder, '.orrery-kind');
  const words = flagWords({
    ...flagsOfSpec({ kubernetesVersion: options.kubernetesVersion }),
    ...flagsToRemember(flags, process.cwd()),
    ...driver,
  });
  const { extension, head, run } = scriptFormat();
  const script = head('kind') + run([process.execPath, ownCommand, 'as-kind', choiceFolder, ...words, '--']);
  await writeScripts('kind', folder, { [`kind${extension}`]: script });
  mkdirSync(choiceFolder, { recursive: true });
  await writeScriptsRunChoice(choiceFolder, choice);
  terminal.result({ folder }, folder);
}
