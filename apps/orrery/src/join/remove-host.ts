import { SystemTimers } from '@orrery/runtime';
import { AdminError, followAdmin } from '../admin/admin-socket.driver.ts';
import { within } from '../admin/wait-timeout.ts';
import { chosenCluster } from '../clusters/known-clusters.driver.ts';
import type { Call } from '../command-line/command.ts';
import { type timeoutFlag, timeoutOf } from '../command-line/timeout-flag.ts';
import { readServerNote } from '../hosts/server-note.driver.ts';
import { requestPath } from '../launcher/servers/server-requests.ts';

export async function removeHost({
  values,
  operands: [node = ''],
  terminal,
}: Call<ReturnType<typeof timeoutFlag>>): Promise<void> {
  const { adminSocket, root } = chosenCluster(values);
  const timeoutMs = timeoutOf(values);
  const remove = async (): Promise<void> => {
    for await (const step of followAdmin<string | null>(
      adminSocket,
      requestPath('servers', { kind: 'remove', node }),
    )) {
      if (step === null) return;
      terminal.note(step);
    }
    throw new AdminError(`this server stopped before ${node} was removed; repeat the command`);
  };
  await within(remove(), `the removal of ${node}; repeat the command to complete it`, timeoutMs, new SystemTimers());
  terminal.result({ node, removed: true }, `removed ${node}; delete its data directory before it joins again`);
  if (readServerNote(root)?.list.servers.length === 2) terminal.warn('two servers tolerate no failure; join a third');
}
