import { existsSync, readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import { replaceFile } from '@orrery/runtime';
import type { ImageMapping, RunMode } from '@orrery/service';
import { oneOf } from '../command-line/option-values.ts';
import { ignoreInGit } from '../host/git-ignore.driver.ts';

/** The `--run` flags, resolved. */
export interface RunChoice {
  readonly mode?: RunMode | 'auto' | undefined;
  readonly mappings: readonly ImageMapping[];
}

export const runModes = ['auto', 'namespaces', 'plain'] as const;

const file = 'local-binaries.json';

/** Empty where the directory stores none. Throws `UsageError`. */
export function readRunChoice(directory: string): RunChoice {
  const path = join(directory, file);
  if (!existsSync(path)) return { mappings: [] };
  const text = readFileSync(path, 'utf8');
  try {
    const choice: RunChoice = JSON.parse(text);
    if (!choice.mappings.every(isMapping)) throw new TypeError('a mapping is incomplete');
    oneOf('run-mode', choice.mode ?? 'auto', runModes);
    return choice;
  } catch (cause) {
    throw new UsageError(`${path} is damaged; delete it, and give --run again`, { cause });
  }
}

/** Only the owner can read the file: `--run-env` may hold credentials. An empty choice removes it. */
export function writeRunChoice(directory: string, choice: RunChoice): Promise<void> {
  const path = join(directory, file);
  const isEmpty = choice.mappings.length === 0 && choice.mode === undefined;
  return isEmpty ? rm(path, { force: true }) : replaceFile(path, `${JSON.stringify(choice)}\n`);
}

/** The same beside the scripts of `envtest` or `kind`, which are often in a project. */
export function writeScriptsRunChoice(directory: string, choice: RunChoice): Promise<void> {
  ignoreInGit(directory, choice.mappings.length > 0 ? [`/${file}`] : []);
  return writeRunChoice(directory, choice);
}

function isMapping({ image, command, directory, env }: ImageMapping): boolean {
  const texts = [image, directory, command[0], ...command, ...Object.values(env)];
  return Array.isArray(command) && texts.every((text) => typeof text === 'string');
}

/** Where the cluster in `root` keeps the files of its local pods. */
export function localPodsDirectory(root: string): string {
  return join(root, 'local-pods');
}
