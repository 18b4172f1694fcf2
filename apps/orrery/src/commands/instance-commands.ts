import { AdminTimeoutError, askAdmin } from '../channels/admin/admin-socket.driver.ts';
import { isClockPaused, pausedClockNotice, timedOut } from '../channels/admin/wait-timeout.ts';
import { findElsewhere } from '../channels/hosts/host-survey.ts';
import { type Command, onRunningCluster } from '../command-line/command.ts';
import { timeoutFlag, timeoutOf } from '../command-line/option-values.ts';
import { chosenCluster } from '../data-directory/known-clusters.driver.ts';
import { chaosCommands } from './chaos/chaos-commands.ts';

/** The commands that act on instances of services in a running cluster. */
export const instanceCommands: readonly Command[] = [
  order('stop', 'stop one instance of a service'),
  order('start', 'start a stopped instance'),
  order('kill', 'kill an instance with SIGKILL; the launcher restarts it'),
  order('step-down', 'transfer leadership to another instance'),
  order('log-level', "set an instance's log level, until it restarts", 'debug|info|warn|error|silent'),
  ...chaosCommands,
];

/** A command that the launcher carries out on one instance of a service. */
function order(
  name: 'stop' | 'start' | 'kill' | 'step-down' | 'log-level',
  summary: string,
  ...more: string[]
): Command {
  return onRunningCluster({
    name,
    operands: ['INSTANCE', ...more],
    summary,
    flags: timeoutFlag('2m'),
    run: async ({ values, operands, terminal }) => {
      const cluster = chosenCluster(values);
      const { adminSocket } = cluster;
      const timeoutMs = timeoutOf(values);
      if (await isClockPaused(adminSocket)) terminal.warn(pausedClockNotice);
      const [instance = '', level = ''] = operands;
      const other = await findElsewhere(cluster, instance);
      const unit = other?.instance ?? instance;
      const request = name === 'log-level' ? ([name, unit, level] as const) : ([name, unit] as const);
      try {
        await (other ? other.host.ask(request, timeoutMs) : askAdmin(adminSocket, request, timeoutMs));
      } catch (error) {
        if (other || !(error instanceof AdminTimeoutError)) throw error;
        throw await timedOut(`"${name} ${operands[0]}" to complete; the launcher keeps trying`, timeoutMs, adminSocket);
      }
      terminal.result({ instance: operands[0], done: name });
    },
  });
}
