import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type ClusterLayout, clusterLayout, ProcessRecords } from '@orrery/cluster/basics';
import { AdminTimeoutError, askAdmin, NotRunningError } from '../../channels/admin/admin-socket.driver.ts';
import { responseTimeoutMs } from '../../channels/admin/wait-timeout.ts';
import { otherLaunchers } from '../../data-directory/folder-lock.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import { removeNodes } from '../../launcher/remove-nodes.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** Takes away everything on the machine but the data folder; also what a killed cluster has left. `stopped` is false where none ever ran. */
export async function stopNative(
  root: string,
  terminal: Terminal,
  timeoutMs: number,
): Promise<{ stopped: boolean; leftovers?: string }> {
  const layout = clusterLayout(root);
  const options = readRecord(root).resolved;
  const records = ProcessRecords.of(root);
  // A joined machine's launcher notes its start only once it has reached the cluster.
  if (!options && !(await records.earlierUnits()).includes('launcher')) return { stopped: false };
  await records.checkPermission();
  const timeout = await stopLauncher(layout, records, timeoutMs);
  if (timeout !== undefined) {
    terminal.warn(`${timeout}; killing the cluster's processes`);
    await records.end('launcher', 'SIGKILL');
  }
  // The launcher of an upgrade is recorded only once it has replaced the old one.
  await records.endLeftovers(otherLaunchers(root));
  const leftovers = options && (await removeNodes(layout, options));
  if (!leftovers) rmSync(join(root, 'run'), { recursive: true, force: true });
  return { stopped: true, leftovers };
}

/** Where the launcher does not exit in time, the result says what was waited for. */
async function stopLauncher(
  layout: ClusterLayout,
  records: ProcessRecords,
  timeoutMs: number,
): Promise<string | undefined> {
  try {
    await askAdmin(layout.adminSocket, ['shutdown'], Math.min(responseTimeoutMs, timeoutMs));
  } catch (error) {
    if (error instanceof NotRunningError) return undefined;
    if (error instanceof AdminTimeoutError) return error.message;
    throw error;
  }
  const hasExited = await records.awaitEnd('launcher', timeoutMs);
  return hasExited ? undefined : `timed out after ${timeoutMs / 1000} s waiting for the services to stop`;
}
