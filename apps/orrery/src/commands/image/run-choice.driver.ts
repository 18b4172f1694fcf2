import { UsageError } from '@orrery/cluster/basics';
import { missingBinary, resolveMapping } from '@orrery/cluster/image-mappings';
import type { Values } from '../../command-line/command.ts';
import { oneOf } from '../../command-line/option-values.ts';
import { type RunChoice, runModes } from '../../data-directory/run-choice-file.driver.ts';
import type { localBinaryFlags } from '../../options/local-binary-flags.ts';

/** Resolves the flags where they were typed. A binary need not exist yet. Throws `UsageError`. */
export function runChoiceOf(values: Partial<Values<typeof localBinaryFlags>>): RunChoice {
  const { run = [], 'run-env': variables = [], 'run-mode': mode } = values;
  if (variables.length > 0 && run.length === 0) throw new UsageError('--run-env needs the --run that it applies to');
  const env = Object.fromEntries(variables.map(variableOf));
  return {
    mode: mode === undefined ? undefined : oneOf('run-mode', mode, runModes),
    mappings: run.map((text) => {
      const [image, command] = splitAssignment(text);
      if (command === undefined)
        throw new UsageError(`expected IMAGE=COMMAND, such as controller:latest=bin/manager, not "${text}"`);
      return resolveMapping(image, command, env);
    }),
  };
}

/** As `runChoiceOf`, and each binary must exist. */
export function runnableChoiceOf(values: Partial<Values<typeof localBinaryFlags>>): RunChoice {
  const choice = runChoiceOf(values);
  const problems = missingBinaries(choice);
  if (problems.length > 0) throw new UsageError(problems.join('\n'));
  return choice;
}

/** One message for each mapping whose binary cannot be started now. */
export function missingBinaries({ mappings }: RunChoice): string[] {
  return mappings.flatMap((mapping) => missingBinary(mapping) ?? []);
}

function variableOf(text: string): [string, string] {
  const [name, value = process.env[name]] = splitAssignment(text);
  if (value === undefined) throw new UsageError(`--run-env ${name}: this variable is not set; write ${name}=VALUE`);
  return [name, value];
}

function splitAssignment(text: string): [string, string?] {
  const at = text.indexOf('=');
  return at < 0 ? [text] : [text.slice(0, at), text.slice(at + 1)];
}
