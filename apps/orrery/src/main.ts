import { plainLines } from '@orrery/runtime';
import { parseCommandLine, UsageError } from './command-line/command-line.ts';
import { commands } from './command-table.ts';
import { addSystemFoldersToPath } from './host/host-facts.driver.ts';
import { systemTerminal } from './terminal/system-terminal.driver.ts';

/** What a person can do something about is told in one line; anything else is a bug and shows where. */
function explain(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const isBug = (error.name === 'Error' || error.name === 'TypeError') && !('syscall' in error);
  return isBug ? (error.stack ?? error.message) : error.message;
}

addSystemFoldersToPath();
try {
  const { command, values, given, operands, ignored } = parseCommandLine(process.argv.slice(2), commands);
  const terminal = systemTerminal(values.json);
  for (const flag of ignored) terminal.warn(`--${flag} means nothing to orrery ${command.name}`);
  await command.run({ values, given, operands, terminal });
} catch (error) {
  process.stderr.write(`orrery: ${plainLines(explain(error))}\n`);
  process.exit(error instanceof UsageError ? 2 : 1);
}
