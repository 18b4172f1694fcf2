import { existsSync, rmdirSync } from 'node:fs';
import { clusterMarks, isClusterEntry } from '../data-directory/cluster-entries.ts';
import { readRecord } from '../data-directory/record-file.driver.ts';
import { checkUnmounted, removeDataFolder, removeEntries } from '../data-directory/remove-data.driver.ts';
import { entriesOf } from '../host/entries-of.driver.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { stopNative } from './native/stop-native.driver.ts';

const exitTimeoutMs = 30_000;
/** What the host has of a cluster in Docker. Other entries may be the user's. */
const dockerEntries = [
  'kubeconfig',
  'logs',
  'run',
  'up-flags.json',
  'orrery-start.json',
  'cluster.json',
  'docker.json',
  'cluster-record.json',
  'unfinished-import.json',
];

const onDocker = () => import('./docker/docker-cluster.driver.ts');

/** Stops a cluster of either driver, and keeps its data. `stopped` is false where none ever ran. */
export async function stopCluster(
  root: string,
  terminal: Terminal,
  timeoutMs = exitTimeoutMs,
): Promise<{ stopped: boolean; leftovers?: string }> {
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
  await removeEntries(
    root,
    entriesOf(root).filter((name) => isOwn(name) && !clusterMarks.includes(name)),
  );
  await removeEntries(root, clusterMarks.filter(isOwn));
  if (!kept) await removeDataFolder(root);
}

export function removeIfEmpty(root: string): void {
  if (existsSync(root) && entriesOf(root).length === 0) rmdirSync(root);
}
