import { statSync } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import { featureGateWarnings } from '@orrery/api/basics';
import { flagsOfSpec, flagWords, UsageError } from '@orrery/cluster/basics';
import { findProgram } from '@orrery/runtime';
import type { Call } from '../../command-line/command.ts';
import { runnableChoiceOf } from '../../commands/image/run-choice.driver.ts';
import { writeScriptsRunChoice } from '../../data-directory/run-choice-file.driver.ts';
import { ownCommand } from '../../host/own-package.ts';
import { cachePathOf } from '../../host/user-cache.driver.ts';
import { releaseOptions } from '../../options/up-options.ts';
import { exitAs } from '../../terminal/foreground.driver.ts';
import { isForeign, writeScripts } from '../wrapper-scripts/script-files.driver.ts';
import type { envtestCommandFlags } from './envtest-flags.ts';
import { envtestPrograms } from './envtest-programs.ts';
import { envtestRelease } from './envtest-release.ts';
import { newerLibrariesWarning } from './newer-libraries.driver.ts';
import { checkMappings, choiceFlags, chosenComponents, environmentChoice } from './presets.ts';
import { runSuite } from './run-suite.driver.ts';

/** Writes the programs that envtest starts, and runs the command after `--` with them, or prints their folder for `KUBEBUILDER_ASSETS`. */
export async function envtest(call: Call<typeof envtestCommandFlags>): Promise<void> {
  const { values, operands, afterDashes, terminal } = call;
  const command = operands.length === 1 && namesDirectory(operands[0]) ? undefined : afterDashes;
  const [directory, ...surplus] = operands.slice(0, operands.length - (command?.length ?? 0));
  if (surplus.length > 0 || command?.length === 0)
    throw new UsageError('orrery envtest takes one DIR, and a command after --, as in: orrery envtest -- make test');
  // Validated here too, because envtest hides the errors of the API server.
  chosenComponents(values);
  const run = runnableChoiceOf(values);
  checkMappings(run, chosenComponents(values, environmentChoice(process.env)));
  const release = envtestRelease(values, process.env);
  for (const warning of [...featureGateWarnings(release), newerLibrariesWarning(process.cwd(), release)])
    if (warning) terminal.warn(warning);
  const choices = [
    ...choiceFlags(values),
    ...(values['run-strict'] === false ? ['--run-strict=false'] : []),
    ...flagWords(flagsOfSpec(releaseOptions(values))),
  ];
  const facts = { orrery: [process.execPath, ownCommand], choices, kubectl: realKubectl() };
  const folder = resolve(
    directory ?? cachePathOf('envtest', { ...envtestPrograms(facts), ...(values.run && { run }) }),
  );
  const mappings = values.run ? [`--mappings-from=${folder}`] : [];
  await writeScripts('envtest', folder, envtestPrograms({ ...facts, choices: [...choices, ...mappings] }));
  await writeScriptsRunChoice(folder, run);
  if (command) exitAs(await runSuite(command, folder, terminal));
  else terminal.result({ folder }, folder);
}

/** `--` may also precede DIR. Any other word is a command, so that a missing one fails instead of becoming a directory. */
function namesDirectory(word = ''): boolean {
  return (
    word.startsWith('-') || (!findProgram(word) && statSync(word, { throwIfNoEntry: false })?.isDirectory() === true)
  );
}

function realKubectl(): string | undefined {
  return (process.env.PATH ?? '')
    .split(delimiter)
    .map((folder) => findProgram('kubectl', [folder]))
    .find((path) => path !== undefined && isForeign('envtest', path));
}
