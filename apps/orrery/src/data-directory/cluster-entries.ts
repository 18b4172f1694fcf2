/** A directory with one of these is a data directory. */
export const clusterMarks: readonly string[] = [
  'unfinished-import.json',
  'node-credentials.json',
  'join-id',
  'cluster.json',
  'orrery.json',
];

/** What commands and launchers write at the top of a data directory. What is missing here counts as the user's, and is never deleted. */
const clusterEntries: ReadonlySet<string> = new Set([
  ...clusterMarks,
  ...['run', 'logs', 'logs.pinned', 'services', 'nats', 'nats-owner', 'nodes', 'local-pods'],
  ...['images', 'image-changes', 'loaded-images'],
  ...['kubeconfig', 'certificates.json', 'etcd', 'monitoring.json'],
  ...['cluster.yaml', 'config-files', 'up-flags.json', 'orrery-start.json', 'kind.json', 'local-binaries.json'],
  ...['servers.json', 'api-servers.json', 'node-addresses.json', 'quorum-reset', 'quorum-reset.db'],
  ...['snapshots', 'initial.snapshot', 'restoring.snapshot', 'imported-nodes.txt', 'clock.json', 'upgraded-from'],
]);

/** The user's settings for the cluster, and the directory that a new file system has. */
const otherEntries: ReadonlySet<string> = new Set(['container-runtime.json', 'encryption.yaml', 'lost+found']);

/** Of a file whose writer was killed before it renamed it. */
const draftSuffix = /\.\d+\.tmp~$|(?<=\.json)\.(\d+|new)$/;

/** Whether Orrery writes an entry of this name. */
export function isClusterEntry(name: string): boolean {
  return clusterEntries.has(name.replace(draftSuffix, ''));
}

/** Whether an entry of this name is of no use without the cluster. */
export function isKnownEntry(name: string): boolean {
  return isClusterEntry(name) || otherEntries.has(name);
}
