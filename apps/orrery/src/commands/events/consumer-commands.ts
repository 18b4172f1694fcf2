import type { ReplayRequest } from '@orrery/bus';
import { errorMessage, plain } from '@orrery/runtime';
import { askAdmin, followAdmin, isRunning } from '../../channels/admin/admin-socket.driver.ts';
import { AdminError } from '../../channels/admin/verb-requests.ts';
import { responseTimeoutMs } from '../../channels/admin/wait-timeout.ts';
import { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import { type Command, onRunningCluster } from '../../command-line/command.ts';
import { timeoutFlag, timeoutOf, wholeNumber } from '../../command-line/option-values.ts';
import { type Cluster, chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** They precede `events` in the table, which would take their second word for a subject. */
export const consumerCommands: readonly Command[] = [
  onRunningCluster({
    name: 'events replay',
    operands: ['SERVICE'],
    summary: 'have a service handle its dead letters again, and delete those that succeed',
    examples: ['orrery events replay billing', 'orrery events replay billing --sequence 3'],
    flags: {
      sequence: { value: 'N', about: 'replay only the dead letter that orrery events shows as #N' },
      timeout: { ...timeoutFlag('1m').timeout, about: 'how long to wait for each dead letter' },
    },
    run: ({ values, operands: [service = ''], terminal }) => {
      const sequence =
        values.sequence === undefined
          ? undefined
          : wholeNumber('sequence', values.sequence, 1, Number.MAX_SAFE_INTEGER);
      return replay(chosenCluster(values).adminSocket, { service, sequence, timeoutMs: timeoutOf(values) }, terminal);
    },
  }),
  onRunningCluster({
    name: 'events delete-consumer',
    operands: ['SERVICE', 'STREAM'],
    summary: 'delete the consumer of a service that no longer consumes a stream',
    examples: ['orrery events delete-consumer billing orders'],
    run: async ({ values, operands: [service = '', stream = ''], terminal }) => {
      const { adminSocket } = chosenCluster(values);
      const { backlog } = await askAdmin(adminSocket, ['delete-consumer', service, stream], responseTimeoutMs);
      terminal.result(
        { service, stream, backlog },
        `deleted the consumer ${service} of ${stream}, with a backlog of ${backlog}`,
      );
    },
  }),
  onRunningCluster({
    name: 'events acknowledge-loss',
    operands: ['STREAM'],
    summary: 'accept that the events which orrery status reports as lost are gone',
    examples: ['orrery events acknowledge-loss orders'],
    run: ({ values, operands: [stream = ''], terminal }) => acknowledgeLoss(chosenCluster(values), stream, terminal),
  }),
];

async function replay(adminSocket: string, request: ReplayRequest, terminal: Terminal): Promise<void> {
  let [total, failed] = [0, 0];
  for await (const one of followAdmin(adminSocket, ['replay', request])) {
    total++;
    if (one.error) failed++;
    terminal.result(one, plain(`#${one.sequence} ${one.pattern} ${one.error ? `failed: ${one.error}` : 'handled'}`));
  }
  if (!(await isRunning(adminSocket))) throw new AdminError('the cluster has stopped during the replay');
  if (failed > 0) throw new AdminError(`${failed} of ${total} failed; what fails stays a dead letter`);
  if (total === 0) terminal.note(`${request.service} has no dead letters`);
}

/** Each server records the loss for itself. */
async function acknowledgeLoss({ adminSocket, root }: Cluster, stream: string, terminal: Terminal): Promise<void> {
  const request = ['acknowledge-loss', stream] as const;
  const own = await askAdmin(adminSocket, request, responseTimeoutMs);
  const servers = new ClusterHosts(root).otherServers();
  const others = servers.map((server) =>
    server.ask(request, responseTimeoutMs).catch((error: unknown) => {
      terminal.warn(
        `${server.node} may still report the loss; repeat this command when it runs: ${errorMessage(error)}`,
      );
      return [];
    }),
  );
  const sequences = (await import('@orrery/nats-server')).unionOf([own, ...(await Promise.all(others))].flat());
  if (sequences.length === 0)
    throw new AdminError(`the stream "${stream}" has no unacknowledged loss; orrery status names those that have`);
  const ranges = sequences.map(({ from, to }) => `from #${from} to #${to}`).join(', ');
  terminal.result({ stream, sequences }, `acknowledged that the stream ${stream} has lost events ${ranges}`);
}
