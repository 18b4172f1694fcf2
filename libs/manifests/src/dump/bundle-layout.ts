/** What the paths in Troubleshoot's support bundles, must-gather and `kubectl cluster-info dump` mean. Paths have forward slashes. */

const logPaths = [
  /(?:^|\/)cluster-resources\/pods\/logs\/([^/]+\/[^/]+\/[^/]+?)(-previous)?\.log$/,
  /(?:^|\/)namespaces\/([^/]+\/pods\/[^/]+\/[^/]+)\/[^/]+\/logs\/(?:current|(previous))\.log$/,
];

const namespacePaths = [
  /(?:^|\/)(?:cluster-resources|cluster-scoped-resources\/[^/]+)\/()[^/]+$/,
  /(?:^|\/)cluster-resources\/[^/]+\/([^/]+)\.json$/,
  /(?:^|\/)namespaces\/([^/]+)\/[^/]+\/[^/]+$/,
  /([^/]+)\/(?:daemonsets|deployments|events|pods|replicasets|replication-controllers|services)\.\w+$/,
];

/** Older support bundles store these without a type. */
const typesByName = new Map([
  ['custom-resource-definitions', ['apiextensions.k8s.io/v1', 'CustomResourceDefinition']],
  ['cronjobs', ['batch/v1', 'CronJob']],
  ['deployments', ['apps/v1', 'Deployment']],
  ['events', ['v1', 'Event']],
  ['ingress', ['networking.k8s.io/v1beta1', 'Ingress']],
  ['jobs', ['batch/v1', 'Job']],
  ['limitranges', ['v1', 'LimitRange']],
  ['namespaces', ['v1', 'Namespace']],
  ['nodes', ['v1', 'Node']],
  ['pod-disruption-budgets', ['policy/v1', 'PodDisruptionBudget']],
  ['pods', ['v1', 'Pod']],
  ['pvcs', ['v1', 'PersistentVolumeClaim']],
  ['pvs', ['v1', 'PersistentVolume']],
  ['replicasets', ['apps/v1', 'ReplicaSet']],
  ['services', ['v1', 'Service']],
  ['statefulsets', ['apps/v1', 'StatefulSet']],
  ['storage-classes', ['storage.k8s.io/v1', 'StorageClass']],
]);

/** `logs` has those of all containers of a pod. `undefined`: the file is not read. */
export function contentOf(path: string): 'objects' | 'log' | 'logs' | undefined {
  // macOS packs the attributes of each file beside it.
  if (/(^|\/)\._[^/]*$/.test(path)) return undefined;
  if (/\.(ya?ml|json)$/i.test(path)) return 'objects';
  return path.endsWith('/logs.txt') ? 'logs' : logOf(path) && 'log';
}

/** `container` is `NAMESPACE/POD/CONTAINER`. */
export function logOf(path: string): { container: string; isPrevious: boolean } | undefined {
  const [, place, previous] = firstMatch(logPaths, path);
  if (place === undefined) return undefined;
  const parts = place.split('/');
  return { container: [parts[0], ...parts.slice(-2)].join('/'), isPrevious: previous !== undefined };
}

/** Of the list in that file: empty for a cluster-scoped one, `undefined` where the path does not tell. */
export function namespaceOf(path: string): string | undefined {
  return firstMatch(namespacePaths, path)[1];
}

export function impliedTypeOf(path: string): { apiVersion: string; kind: string } | undefined {
  const [, name = ''] = /(?:^|\/)cluster-resources\/([^/.]+)(?:\/[^/]+)?\.json$/.exec(path) ?? [];
  const [apiVersion, kind] = typesByName.get(name) ?? [];
  return apiVersion && kind ? { apiVersion, kind } : undefined;
}

function firstMatch(patterns: readonly RegExp[], path: string): readonly (string | undefined)[] {
  return patterns.map((pattern) => pattern.exec(path)).find(Boolean) ?? [];
}
