import { SystemTimers } from '@orrery/runtime';
import { followAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { AdminError } from '../../channels/admin/verb-requests.ts';
import { within } from '../../channels/admin/wait-timeout.ts';
import type { Call } from '../../command-line/command.ts';
import { type timeoutFlag, timeoutOf } from '../../command-line/option-values.ts';
import { removalCommand } from '../../data-directory/cluster-entries.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import type { HostCleanup } from '../../launcher/servers/server-requests.ts';
import type { Terminal } from '../../terminal/terminal.ts';

export async function removeHost({
  values,
  operands: [node = ''],
  terminal,
}: Call<ReturnType<typeof timeoutFlag>>): Promise<void> {
  const { adminSocket, root } = chosenCluster(values);
  const timeoutMs = timeoutOf(values);
  const awaited = `the removal of ${node}; repeat the command to complete it`;
  const cleanup = await within(followRemoval(adminSocket, node, terminal), awaited, timeoutMs, new SystemTimers());
  const command =
    cleanup.state === 'unknown'
      ? `${removalCommand('DIR')}, where DIR is its data directory`
      : removalCommand(cleanup.data);
  terminal.result(
    { node, removed: true, cleanup: cleanup.state },
    `removed ${node}; before it joins again, delete its data there with ${command}`,
  );
  if (cleanup.state === 'unknown')
    terminal.warn(
      `${node} may still have containers and mounted volumes, so do not delete its data directory with rm: it does not respond`,
    );
  if (readRecord(root).server?.list.servers.length === 2)
    terminal.warn('two servers tolerate no failure; join a third');
  if (cleanup.state === 'incomplete')
    throw new AdminError(
      `${node} is not cleaned up, so do not delete its data directory with rm: ${cleanup.leftovers}`,
    );
}

async function followRemoval(adminSocket: string, node: string, terminal: Terminal): Promise<HostCleanup> {
  for await (const line of followAdmin(adminSocket, ['servers', { kind: 'remove', node }])) {
    if (typeof line === 'string') terminal.note(line);
    else if (line) return line;
  }
  throw new AdminError(`this server stopped before ${node} was removed; repeat the command`);
}
