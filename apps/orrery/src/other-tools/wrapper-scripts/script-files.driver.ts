import { existsSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import { scriptFormat } from './script-format.ts';

const scriptBytesMax = 64 * 1024;

/** Writes the scripts of an `orrery` command, by their file names. Throws `UsageError` where that would replace another file. */
export function writeScripts(command: string, folder: string, scripts: Readonly<Record<string, string>>): void {
  const foreign = Object.keys(scripts)
    .map((name) => join(folder, name))
    .find((path) => isForeign(command, path));
  if (foreign !== undefined) throw new UsageError(`${foreign} is another binary; choose another directory`);
  mkdirSync(folder, { recursive: true });
  for (const [name, script] of Object.entries(scripts)) {
    // Replaced in one step: another test run may be starting it.
    const draft = join(folder, `.${name}.${process.pid}`);
    writeFileSync(draft, script, { mode: 0o755 });
    renameSync(draft, join(folder, name));
  }
}

/** Whether there is a file that the command has not written. */
export function isForeign(command: string, path: string): boolean {
  if (!existsSync(path) || !statSync(path).isFile()) return false;
  return statSync(path).size > scriptBytesMax || !readFileSync(path, 'utf8').startsWith(scriptFormat().head(command));
}
