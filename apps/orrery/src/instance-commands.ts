import { askAdmin } from './admin/admin-socket.driver.ts';
import { chaosCommands } from './chaos/chaos-commands.ts';
import { chosenCluster } from './clusters/known-clusters.driver.ts';
import type { Call, Command } from './command-line/command.ts';

/** The commands that act on instances of services in a running cluster. */
export const instanceCommands: readonly Command[] = [
  order('stop', 'stop one service of a running cluster'),
  order('start', 'start it again'),
  order('kill', 'kill -9 its process; it comes back'),
  order('step-down', 'have another instance lead instead of this one'),
  order('log-level', 'set how much it logs, until it is started again', 'debug|info|warn|error|silent'),
  ...chaosCommands,
];

/** A command that the launcher carries out on one instance of a service. */
function order(name: string, summary: string, ...more: string[]): Command {
  const run = async ({ values, operands, terminal }: Call): Promise<void> => {
    await askAdmin(chosenCluster(values).adminSocket, `/${[name, ...operands].map(encodeURIComponent).join('/')}`);
    terminal.result({ instance: operands[0], done: name });
  };
  return { name, operands: ['INSTANCE', ...more], summary, run };
}
