import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import { replaceFile } from '@orrery/runtime';
import { scriptFormat } from './script-format.ts';

const scriptBytesMax = 64 * 1024;

/** Writes the scripts of an `orrery` command, by their file names. Throws `UsageError` where that would replace another file. */
export async function writeScripts(
  command: string,
  folder: string,
  scripts: Readonly<Record<string, string>>,
): Promise<void> {
  const foreign = Object.keys(scripts)
    .map((name) => join(folder, name))
    .find((path) => isForeign(command, path));
  if (foreign !== undefined) throw new UsageError(`${foreign} is another binary; choose another directory`);
  mkdirSync(folder, { recursive: true });
  // Another test run may be starting one.
  for (const [name, script] of Object.entries(scripts)) await replaceFile(join(folder, name), script, { mode: 0o755 });
}

/** Whether there is a file that the command has not written. */
export function isForeign(command: string, path: string): boolean {
  if (!existsSync(path) || !statSync(path).isFile()) return false;
  return statSync(path).size > scriptBytesMax || !readFileSync(path, 'utf8').startsWith(scriptFormat().head(command));
}
