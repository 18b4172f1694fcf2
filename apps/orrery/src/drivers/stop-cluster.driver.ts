import { existsSync, rmdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type ClusterLayout, clusterLayout, ProcessRecords } from '@orrery/cluster/basics';
import { AdminTimeoutError, askAdmin, NotRunningError } from '../channels/admin/admin-socket.driver.ts';
import { awaitedParts, responseTimeoutMs } from '../channels/admin/wait-timeout.ts';
import { clusterMarks, contentsOf, isClusterEntry, isKnownEntry } from '../data-directory/cluster-entries.ts';
import { otherLaunchers } from '../data-directory/folder-lock.driver.ts';
import { readRecord } from '../data-directory/record-file.driver.ts';
import { checkUnmounted, removeDataFolder, removeEntries } from '../data-directory/remove-data.driver.ts';
import { entriesOf } from '../host/entries-of.driver.ts';
import { ignoreInGit } from '../host/git-ignore.driver.ts';
import { removeNodes } from '../launcher/remove-nodes.driver.ts';
import type { Terminal } from '../terminal/terminal.ts';

const exitTimeoutMs = 30_000;
/** What the host has of a cluster in Docker. Other entries may be the user's. */
const dockerEntries = [...clusterMarks, 'kubeconfig', 'logs', 'run', 'up-flags.json', 'orrery-start.json'];

/** `stopped` is false where no cluster ever ran. */
type Stop = { readonly stopped: boolean; readonly leftovers?: string };

const onDocker = () => import('./docker/docker-cluster.driver.ts');

/** Stops a cluster of either driver, and keeps its data. */
export async function stopCluster(root: string, terminal: Terminal, timeoutMs = exitTimeoutMs): Promise<Stop> {
  const { docker } = readRecord(root);
  if (!docker) return stopNative(root, terminal, timeoutMs);
  await (await onDocker()).stopContainer(root, docker, terminal, timeoutMs);
  return { stopped: true };
}

/**
 * Deletes the data of a stopped cluster: in Docker, on the user's own NATS, and in its directory. With `kept`, those entries stay, and so does all that
 * is not Orrery's. Throws `MountedError`.
 */
export async function removeCluster(root: string, terminal: Terminal, kept?: readonly string[]): Promise<void> {
  if (!kept) await checkUnmounted(root);
  const { docker, resolved } = readRecord(root);
  if (docker) await (await onDocker()).removeFromEngine(docker, terminal);
  const natsUrl = docker ? undefined : resolved?.natsUrl;
  const left =
    natsUrl &&
    (await (await import('../launcher/external-nats/cluster-account.driver.ts')).releaseAccount(root, natsUrl));
  if (left) terminal.warn(left);
  const isOwn = (name: string) =>
    (docker ? dockerEntries.includes(name) : isClusterEntry(name)) && !kept?.includes(name);
  // First these, in case `root` is a symbolic link. The marks go last, so that an interrupted removal can be repeated.
  const unmarked = entriesOf(root).filter((name) => !clusterMarks.includes(name));
  await removeEntries(root, unmarked.filter(isOwn));
  await removeEntries(root, clusterMarks.filter(isOwn));
  if (!kept) await removeDataFolder(root);
  else if (!contentsOf(root).some(isKnownEntry)) ignoreInGit(root, []);
}

export function removeIfEmpty(root: string): void {
  if (existsSync(root) && entriesOf(root).length === 0) rmdirSync(root);
}

/** Takes away everything on the machine but the data folder; also what a killed cluster has left. */
async function stopNative(root: string, terminal: Terminal, timeoutMs: number): Promise<Stop> {
  const layout = clusterLayout(root);
  const options = readRecord(root).resolved;
  const records = ProcessRecords.of(root);
  // A joined machine's launcher notes its start only once it has reached the cluster.
  if (!options && !(await records.earlierUnits()).includes('launcher')) return { stopped: false };
  await records.checkPermission();
  const timeout = await stopLauncher(layout, records, timeoutMs, terminal);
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
  terminal: Terminal,
): Promise<string | undefined> {
  try {
    await askAdmin(layout.adminSocket, ['shutdown'], Math.min(responseTimeoutMs, timeoutMs));
  } catch (error) {
    if (error instanceof NotRunningError) return undefined;
    if (error instanceof AdminTimeoutError) return error.message;
    throw error;
  }
  if (await records.awaitEnd('launcher', timeoutMs)) return undefined;
  for (const line of await awaitedParts(layout.adminSocket)) terminal.warn(line);
  return `timed out after ${timeoutMs / 1000} s waiting for the services to stop`;
}
