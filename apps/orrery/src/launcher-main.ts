import { launcherCommands } from './launcher-commands.ts';
import { runCommandLine } from './run-command-line.ts';

/** The entry of the launcher's script. */
export const main = (): Promise<void> => runCommandLine(launcherCommands);
