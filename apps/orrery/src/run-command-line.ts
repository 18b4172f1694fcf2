import { plainLines } from '@orrery/runtime';
import type { Command } from './command-line/command.ts';
import { parseCommandLine, UsageError } from './command-line/command-line.ts';
import { currentCluster } from './current-cluster/current-cluster.ts';
import { addSystemFoldersToPath } from './host/host-facts.driver.ts';
import { systemTerminal } from './terminal/system-terminal.driver.ts';

/** Runs the command that this process's arguments name. Exits with 2 for a usage error, and with 1 for any other. */
export async function runCommandLine(commands: readonly Command[]): Promise<void> {
  addSystemFoldersToPath();
  try {
    const line = parseCommandLine(process.argv.slice(2), commands);
    const { command, values, given, operands, afterDashes, ignored } = line;
    const terminal = systemTerminal(values.json);
    for (const flag of ignored) terminal.warn(`--${flag} means nothing to orrery ${command.name}`);
    const cluster = await currentCluster(line, process.env.KUBECONFIG, terminal);
    await command.run({ values: { ...values, ...cluster }, given, operands, afterDashes, terminal });
  } catch (error) {
    try {
      process.stderr.write(`orrery: ${plainLines(explain(error))}\n`);
    } finally {
      // A launcher's standard error is a file, and its disk may be full.
      process.exit(error instanceof UsageError ? 2 : 1);
    }
  }
}

/** What a person can do something about is told in one line; anything else is a bug and shows where. */
function explain(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const isBug = (error.name === 'Error' || error.name === 'TypeError') && !('syscall' in error);
  return isBug ? (error.stack ?? error.message) : error.message;
}
