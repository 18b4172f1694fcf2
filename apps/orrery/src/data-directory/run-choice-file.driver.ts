import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import type { ImageMapping, RunMode } from '@orrery/service';
import { oneOf } from '../command-line/option-values.ts';
import { handOver } from './folder-owner.driver.ts';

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
export function writeRunChoice(directory: string, choice: RunChoice): void {
  const path = join(directory, file);
  if (choice.mappings.length === 0 && choice.mode === undefined) {
    rmSync(path, { force: true });
    return;
  }
  const draft = `${path}.${process.pid}`;
  writeFileSync(draft, `${JSON.stringify(choice)}\n`, { mode: 0o600, flush: true });
  renameSync(draft, path);
}

/** The returned function reverts it, for a start that fails. An unchanged choice is not written. */
export function replaceRunChoice(directory: string, choice: RunChoice): () => void {
  const earlier = readRunChoice(directory);
  if (JSON.stringify(earlier) === JSON.stringify(choice)) return () => undefined;
  writeRunChoice(directory, choice);
  return () => {
    if (existsSync(directory)) writeRunChoice(directory, earlier);
    handOver(directory);
  };
}

function isMapping({ image, command, directory, env }: ImageMapping): boolean {
  const texts = [image, directory, command[0], ...command, ...Object.values(env)];
  return Array.isArray(command) && texts.every((text) => typeof text === 'string');
}

/** Where the cluster in `root` keeps the files of its local pods. */
export function localPodsDirectory(root: string): string {
  return join(root, 'local-pods');
}
