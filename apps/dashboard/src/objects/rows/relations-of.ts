import {
  type Amounts,
  type ApiObject,
  type CronJob,
  configMapNamesOf,
  type Ingress,
  type Node,
  type Pod,
  parseAmounts,
  podRequestsInUse,
  QuantityError,
  type Service,
  type StatefulSet,
  secretNamesOf,
} from '@orrery/api/objects';

type Labels = Readonly<Record<string, string>>;

/** An object in the same namespace. `kind` is a `Kind.id`. */
export interface Reference {
  readonly kind: string;
  readonly name: string;
}

/** How a row relates to other objects. */
export interface Relations {
  /** Of a pod. */
  readonly node?: string | undefined;
  /** What a pod requests unless it has finished, or what a Node can allocate: in cores, bytes or pieces. */
  readonly amounts?: Readonly<Record<string, number>> | undefined;
  /** Of a Service; never empty. */
  readonly selector?: Labels;
  /** Set for workloads, and not for the pods, ReplicaSets and Jobs that are part of one. */
  readonly podLabels?: Labels;
  /** A workload's configuration and PVCs; an Ingress's Services. */
  readonly uses?: readonly Reference[];
  /** How the names of a StatefulSet's PVCs begin. */
  readonly claimPrefixes?: readonly string[] | undefined;
}

export const workloadKinds = [
  ...['deployments.apps', 'statefulsets.apps', 'daemonsets.apps', 'cronjobs.batch', 'jobs.batch'],
  ...['replicasets.apps', 'replicationcontrollers', 'pods'],
];

export function relationsOf(kindId: string, object: ApiObject): Relations | undefined {
  if (kindId === 'nodes') return { amounts: numbersOf(() => parseAmounts((object as Node).status?.allocatable)) };
  if (kindId === 'services') {
    const selector = (object as Service).spec?.selector ?? {};
    return Object.keys(selector).length > 0 ? { selector } : undefined;
  }
  if (kindId === 'ingresses.networking.k8s.io') return { uses: backendsOf(object as Ingress) };
  if (kindId === 'pods') return podRelations(object as Pod);
  if (!workloadKinds.includes(kindId) || isPartOfWorkload(object)) return undefined;
  const { metadata, spec } = object as StatefulSet;
  const template = ((object as CronJob).spec?.jobTemplate?.spec ?? spec)?.template;
  const claimPrefixes = spec?.volumeClaimTemplates?.map((claim) => `${claim.metadata?.name}-${metadata.name}-`);
  return { podLabels: template?.metadata?.labels ?? {}, uses: template?.spec && usesOf(template.spec), claimPrefixes };
}

export function selects(selector: Labels, labels: Labels | undefined): boolean {
  for (const key in selector) if (labels?.[key] !== selector[key]) return false;
  return true;
}

function podRelations(pod: Pod): Relations {
  const node = pod.spec?.nodeName;
  const holdsResources = node && pod.status?.phase !== 'Succeeded' && pod.status?.phase !== 'Failed';
  const amounts = holdsResources ? { ...numbersOf(() => podRequestsInUse(pod)), pods: 1 } : undefined;
  if (isPartOfWorkload(pod) || !pod.spec) return { node, amounts };
  return { node, amounts, podLabels: pod.metadata.labels ?? {}, uses: usesOf(pod.spec) };
}

export function isPartOfWorkload({ metadata: { ownerReferences = [] } }: ApiObject): boolean {
  return ownerReferences.some(
    ({ controller, apiVersion, kind }) =>
      controller && (/^(apps|batch)\//.test(apiVersion) || kind === 'ReplicationController'),
  );
}

function usesOf(spec: Pod['spec']): Reference[] {
  // Admission mounts the cluster's CA into every pod.
  const configMaps = configMapNamesOf(spec).filter((name) => name !== 'kube-root-ca.crt');
  const claims = (spec.volumes ?? []).flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);
  return [
    ...references('configmaps', configMaps),
    ...references('secrets', secretNamesOf(spec)),
    ...references('persistentvolumeclaims', claims),
  ];
}

function backendsOf({ spec }: Ingress): Reference[] {
  const paths = (spec?.rules ?? []).flatMap(({ http }) => http?.paths ?? []);
  const backends = [spec?.defaultBackend, ...paths.map(({ backend }) => backend)];
  const names = backends.flatMap((backend) => backend?.service?.name ?? []);
  return references('services', names);
}

function references(kind: string, names: readonly string[]): Reference[] {
  return Array.from(new Set(names), (name) => ({ kind, name }));
}

function numbersOf(read: () => Amounts): Record<string, number> {
  try {
    return Object.fromEntries(Array.from(read(), ([name, amount]) => [name, amount.milliValue() / 1000]));
  } catch (error) {
    if (error instanceof QuantityError) return {};
    throw error;
  }
}
