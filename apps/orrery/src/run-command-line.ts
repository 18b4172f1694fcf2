import type { Command } from './command-line/command.ts';
import { parseCommandLine } from './command-line/command-line.ts';
import { currentCluster } from './commands/current-cluster/current-cluster.ts';
import { dockerClusterOf } from './drivers/docker/docker-cluster.driver.ts';
import { exitWith } from './exit-with.ts';
import { addSystemFoldersToPath } from './host/host-facts.driver.ts';
import { systemTerminal } from './terminal/system-terminal.driver.ts';

/** Runs the command that this process's arguments name. */
export async function runCommandLine(commands: readonly Command[]): Promise<void> {
  addSystemFoldersToPath();
  try {
    const line = parseCommandLine(process.argv.slice(2), commands);
    const { command, values, given, operands, afterDashes, ignored } = line;
    const terminal = systemTerminal(values.json);
    for (const flag of ignored) terminal.warn(`--${flag} means nothing to orrery ${command.name}`);
    const cluster = await currentCluster(line, process.env.KUBECONFIG, terminal);
    const call = { values: { ...values, ...cluster }, given, operands, afterDashes, terminal };
    const inDocker = dockerClusterOf(line, call);
    if (!inDocker) return await command.run(call);
    await (await import('./commands/run-on-docker.driver.ts')).runOnDocker(line, call, inDocker.cluster, inDocker.note);
  } catch (error) {
    exitWith(error);
  }
}
