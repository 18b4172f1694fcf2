import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type ClusterLayout, clusterLayout, ProcessRecords, UsageError } from '@orrery/cluster/basics';
import { AdminTimeoutError, askAdmin, NotRunningError } from '../../channels/admin/admin-socket.driver.ts';
import { responseTimeoutMs } from '../../channels/admin/wait-timeout.ts';
import { clusterMarks, isClusterEntry, isKnownEntry } from '../../data-directory/cluster-entries.ts';
import { otherLaunchers } from '../../data-directory/folder-lock.driver.ts';
import { explainingDenial, handOver } from '../../data-directory/folder-owner.driver.ts';
import { lastOptions } from '../../data-directory/known-clusters.driver.ts';
import { lastStart } from '../../data-directory/last-start.driver.ts';
import { checkUnmounted, removeDataFolder, removeEntries } from '../../data-directory/remove-data.driver.ts';
import { readStartNote, writeStartNote } from '../../data-directory/start-note.driver.ts';
import { entriesOf } from '../../host/entries-of.driver.ts';
import { removeNodes } from '../../launcher/remove-nodes.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';

const exitTimeoutMs = 30_000;

/** Stops a cluster and undoes what `up` did; the data stays unless it is ephemeral or `remove` is set. May be repeated. */
export async function down(
  root: string,
  remove: boolean,
  terminal: Terminal,
  timeoutMs = exitTimeoutMs,
): Promise<void> {
  const { ephemeral = false, merged } = readStartNote(root);
  const { stopped, leftovers } = await stopCluster(root, terminal, timeoutMs).catch(explainingDenial(root));
  if (leftovers) terminal.warn(leftovers);
  if (merged) {
    await (await import('../../host/kubeconfig/user-kubeconfig.driver.ts')).unmerge(merged);
    // The note of an ephemeral cluster goes with its directory, and rewriting it would need disk space.
    if (!ephemeral || leftovers) writeStartNote(root, { ephemeral });
  }
  // Containers that are left may still use it.
  const removed = (ephemeral || remove) && !leftovers && existsSync(root);
  if (removed) await removeCluster(root, terminal);
  else if (stopped) handOver(root);
  const kept = stopped
    ? `stopped; the data stays in ${root}`
    : `nothing runs from ${root}; orrery list shows the clusters`;
  terminal.result({ data: root, stopped, removed, leftovers }, removed ? `stopped; ${root} is removed` : kept);
}

/** Deletes the data of a stopped cluster: its directory, and its streams on the user's own NATS. Throws `MountedError`. */
export async function removeCluster(root: string, terminal: Terminal): Promise<void> {
  await checkUnmounted(root);
  const natsUrl = lastOptions(clusterLayout(root))?.natsUrl;
  const left =
    natsUrl &&
    (await (await import('../../launcher/external-nats/cluster-account.driver.ts')).releaseAccount(root, natsUrl));
  if (left) terminal.warn(left);
  // First these, in case `root` is a symbolic link. The marks go last, so that an interrupted removal can be repeated.
  await removeEntries(
    root,
    entriesOf(root).filter((name) => isClusterEntry(name) && !clusterMarks.includes(name)),
  );
  await removeEntries(root, clusterMarks);
  await removeDataFolder(root);
}

/**
 * `down --remove` for a directory that a person has chosen, which may hold other files. Of a rootless cluster it deletes only what they cannot. Throws
 * `UsageError` and `MountedError`.
 */
export async function downUnnamed(root: string, terminal: Terminal, timeoutMs: number): Promise<void> {
  // A failed `rm -r` has left only the nodes.
  const nodes = entriesOf(join(root, 'nodes')).filter(
    (name) =>
      /^\.(layers|(saved|staged)-volumes)$/.test(name) ||
      ['runtime/containers', 'runtime/images', 'pods/pods', 'pods/plugins', 'pods/host-paths'].some((part) =>
        existsSync(join(root, 'nodes', name, part)),
      ),
  );
  const last = lastStart(root);
  const isRootless = last ? last.rootless : nodes.length > 0 && process.getuid?.() !== 0;
  if (!isRootless) {
    checkOnlyCluster(root, nodes.length > 0);
    return down(root, true, terminal, timeoutMs);
  }
  await down(root, false, terminal, timeoutMs);
  // In the whole directory, because of the advice.
  await checkUnmounted(root);
  await removeEntries(join(root, 'nodes'), nodes);
  terminal.note('its images and volumes are deleted; rm -r deletes the rest');
}

/** In a directory that is shared with other files, `logs` or `services` may be the user's too. Throws `UsageError`. */
function checkOnlyCluster(root: string, hasNodes: boolean): void {
  const entries = entriesOf(root);
  const needs = '--remove needs the name of a cluster, or its data directory';
  if (!hasNodes && !clusterMarks.some((name) => entries.includes(name)))
    throw new UsageError(`${needs}; ${root} contains no cluster`);
  const others = entries.filter((name) => !isKnownEntry(name));
  if (others.length > 0)
    throw new UsageError(
      `${needs} without other files; move your own out of ${root}, such as ${others.slice(0, 3).join(', ')}`,
    );
}

/** Takes away everything on the machine but the data folder; also what a killed cluster has left. `stopped` is false where none ever ran. */
export async function stopCluster(
  root: string,
  terminal: Terminal,
  timeoutMs = exitTimeoutMs,
): Promise<{ stopped: boolean; leftovers?: string }> {
  const layout = clusterLayout(root);
  const options = lastStart(root);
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
    await askAdmin(layout.adminSocket, '/shutdown', Math.min(responseTimeoutMs, timeoutMs));
  } catch (error) {
    if (error instanceof NotRunningError) return undefined;
    if (error instanceof AdminTimeoutError) return error.message;
    throw error;
  }
  const hasExited = await records.awaitEnd('launcher', timeoutMs);
  return hasExited ? undefined : `timed out after ${timeoutMs / 1000} s waiting for the services to stop`;
}
