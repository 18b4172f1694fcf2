import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import { clusterMarks, isKnownEntry } from '../../data-directory/cluster-entries.ts';
import { creationStateOf } from '../../data-directory/cluster-record.ts';
import { explainingDenial, handOver } from '../../data-directory/folder-owner.driver.ts';
import { lifetimeWith, readRecord, updateRecord } from '../../data-directory/record-file.driver.ts';
import { checkUnmounted, removeEntries } from '../../data-directory/remove-data.driver.ts';
import { removeCluster, removeIfEmpty, stopCluster } from '../../drivers/stop-cluster.driver.ts';
import { entriesOf } from '../../host/entries-of.driver.ts';
import { isOwnGitIgnore } from '../../host/git-ignore.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** Stops a cluster and undoes what `up` did; the data stays unless it is ephemeral or `remove` is set. May be repeated. */
export async function down(
  root: string,
  remove: boolean,
  terminal: Terminal,
  timeoutMs?: number,
  kept?: readonly string[],
): Promise<void> {
  const record = readRecord(root);
  const { lifetime: { ephemeral = false, merged } = {}, docker } = record;
  // A container whose volume goes has nothing to save.
  const graceMs = docker && (ephemeral || remove) ? 0 : timeoutMs;
  const { stopped, leftovers } = await stopCluster(root, terminal, graceMs).catch(explainingDenial(root));
  if (leftovers) terminal.warn(leftovers);
  if (merged) await (await import('../../host/kubeconfig/user-kubeconfig.driver.ts')).unmerge(merged);
  // Containers that are left may still use it.
  const removed = (ephemeral || remove) && !leftovers && existsSync(root);
  if (removed) await removeCluster(root, terminal, ephemeral ? undefined : kept);
  // Only if it has to, because the disk may be full.
  else if (merged || creationStateOf(record) === 'filled')
    await updateRecord(root, { ...lifetimeWith(root, { merged: undefined }), creation: undefined });
  else if (stopped) handOver(root);
  const [gone, place] = docker
    ? ['its container and its data are', `the volume ${docker.volume}`]
    : [`${root} is`, root];
  const text = stopped
    ? `stopped; the data stays in ${place}`
    : `nothing runs from ${root}; orrery list shows the clusters`;
  terminal.result(
    { data: root, stopped, removed, leftovers, volume: docker?.volume },
    removed ? `stopped; ${gone} removed` : text,
  );
}

/**
 * `down --remove` for a directory that a person has chosen, which may hold other files. Of a rootless cluster it deletes only what they cannot. Throws
 * `UsageError` and `MountedError`.
 */
export async function downUnnamed(root: string, terminal: Terminal, timeoutMs: number): Promise<void> {
  const { docker, resolved: last } = readRecord(root);
  if (docker) return down(root, true, terminal, timeoutMs, []).then(() => removeIfEmpty(root));
  // A failed `rm -r` has left only the nodes.
  const nodes = entriesOf(join(root, 'nodes')).filter(
    (name) =>
      /^\.(layers|(saved|staged)-volumes)$/.test(name) ||
      ['runtime/containers', 'runtime/images', 'pods/pods', 'pods/plugins', 'pods/host-paths'].some((part) =>
        existsSync(join(root, 'nodes', name, part)),
      ),
  );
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
  const others = entries.filter((name) => !isKnownEntry(name) && !isOwnGitIgnore(root, name));
  if (others.length > 0)
    throw new UsageError(
      `${needs} without other files; move your own out of ${root}, such as ${others.slice(0, 3).join(', ')}`,
    );
}
