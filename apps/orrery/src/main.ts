import { commands } from './command-table.ts';
import { runCommandLine } from './run-command-line.ts';

await runCommandLine(commands);
