import type { Command } from './command-line/command.ts';
import { parseCommandLine } from './command-line/command-line.ts';
import { currentCluster } from './commands/current-cluster/current-cluster.ts';
import { runInPlace } from './commands/run-in-place.driver.ts';
import { exitWith } from './exit-with.ts';
import { addSystemFoldersToPath } from './host/host-facts.driver.ts';
import { systemTerminal } from './terminal/system-terminal.driver.ts';

/** Runs the command that this process's arguments name. */
export async function runCommandLine(commands: readonly Command[]): Promise<void> {
  addSystemFoldersToPath();
  hideCredentials();
  try {
    const line = parseCommandLine(process.argv.slice(2), commands);
    const { values, given, operands, afterDashes } = line;
    const terminal = systemTerminal(values.json);
    const cluster = await currentCluster(line, process.env.KUBECONFIG, terminal);
    await runInPlace(line, { values: { ...values, ...cluster }, given, operands, afterDashes, terminal });
  } catch (error) {
    exitWith(error);
  }
}

/** Every user can read a process's arguments, and `--foreground` runs for long. */
function hideCredentials(): void {
  const shown = process.argv
    .join(' ')
    .replace(/(?<=--(token|run-env)[ =]|:\/\/[^\s?]*\?)\S+|(?<=:\/\/)[^\s/]+(?=@)/g, '');
  if (shown !== process.argv.join(' ')) process.title = shown.replace(process.execPath, process.argv0);
}
