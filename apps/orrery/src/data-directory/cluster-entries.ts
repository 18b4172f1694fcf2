import { draftSuffix } from '@orrery/runtime';
import { entriesOf } from '../host/entries-of.driver.ts';
import { isOwnGitIgnore } from '../host/git-ignore.driver.ts';
import { quoted } from '../terminal/quoted.ts';

/** A directory with one of these is a data directory. They are deleted in this order. */
export const clusterMarks: readonly string[] = [
  'node-credentials.json',
  'join-id',
  'cluster.json',
  'docker.json',
  'orrery.json',
  'cluster-record.json',
  'unfinished-import.json',
];

/** What commands and launchers write at the top of a data directory. What is missing here counts as the user's, and is never deleted. */
const clusterEntries: ReadonlySet<string> = new Set([
  ...clusterMarks,
  ...['run', 'logs', 'logs.pinned', 'services', 'nats', 'nats-owner', 'nodes', 'local-pods'],
  ...['images', 'image-changes', 'loaded-images'],
  ...['kubeconfig', 'certificates.json', 'etcd', 'monitoring.json'],
  ...['cluster.yaml', 'config-files', 'up-flags.json', 'orrery-start.json', 'kind.json', 'local-binaries.json'],
  ...['servers.json', 'api-servers.json', 'node-addresses.json', 'quorum-reset', 'quorum-reset.db', 'unit.env'],
  ...['snapshots', 'initial.snapshot', 'restoring.snapshot', 'imported-nodes.txt', 'clock.json', 'upgraded-from'],
]);

/** Where the services read a file that the specification contains, relative to the data directory. */
export const configFileOf = (flag: string): string => `config-files/${flag}`;

/** The user's settings for the cluster, and the directory that a new file system has. */
const otherEntries: ReadonlySet<string> = new Set(['container-runtime.json', 'encryption.yaml', 'lost+found']);

/** For git. A data directory may also have the user's files, so this names each entry. The user's settings have credentials too. */
export const clusterPatterns: readonly string[] = [...clusterEntries, ...otherEntries, `*${draftSuffix}`].map(
  (name) => `/${name}`,
);

/** Of a file whose writer was killed before it renamed it. */
const draftEnding = /\.[\d-]+\.tmp~$|(?<=\.json)\.(\d+|new)$/;

/** Whether Orrery writes an entry of this name. */
export function isClusterEntry(name: string): boolean {
  return clusterEntries.has(name.replace(draftEnding, ''));
}

/** The entries of a directory, without our `.gitignore`, and what a new file system, the lock and an interrupted write leave. */
export function contentsOf(root: string): string[] {
  return entriesOf(root).filter(
    (name) => !['lost+found', 'run'].includes(name) && !name.endsWith(draftSuffix) && !isOwnGitIgnore(root, name),
  );
}

/** Whether an entry of this name is of no use without the cluster. */
export function isKnownEntry(name: string): boolean {
  return isClusterEntry(name) || otherEntries.has(name);
}

/** What every message names that advises deleting a data directory. Unlike `rm`, it stops the containers first, and never deletes through a mount. */
export function removalCommand(root: string): string {
  return `orrery down --remove --data ${quoted(root)}`;
}
