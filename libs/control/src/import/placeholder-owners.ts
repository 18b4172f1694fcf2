import { type Deployment, isPodTerminal, type OwnerReference, type Pod } from '@orrery/api/objects';
import { controllerReference, type Original } from './original.ts';
import { ownedBy, type Placeholder } from './placeholders.ts';

const perPodLabel =
  /^(statefulset\.kubernetes\.io\/pod-name|apps\.kubernetes\.io\/pod-index|controller-revision-hash|pod-template-generation)$/;
/** So that the controller replaces no pod for differing from the guessed template. */
const updateStrategy = { type: 'OnDelete' };

/** Nodes that pods name and the input lacks: the pod garbage collector would delete those pods. */
export function placeholderNodes(original: Original): Placeholder[] {
  const byNode = Map.groupBy(original.pods, ({ spec }) => spec.nodeName);
  const hasNone = original.lacks('Node') && ![...byNode.keys()].some(Boolean);
  if (hasNone && original.workloadsWithoutPods.length > 0) byNode.set('placeholder', []);
  return [...byNode].flatMap(([name, pods]) => {
    if (!name || original.objects.has(`/registry/core/nodes/_/${name}`)) return [];
    const platform = { 'kubernetes.io/os': 'linux', 'kubernetes.io/arch': 'amd64' };
    // Ready and labelled from the start, or the controllers would remove its pods before its kubelet has reported.
    const labels = Object.assign(
      { ...platform, 'beta.kubernetes.io/os': 'linux', 'beta.kubernetes.io/arch': 'amd64' },
      ...pods.map(requiredLabels),
    );
    const status = { conditions: [{ type: 'Ready', status: 'True' }] };
    const uid = pods.map(controllerReference).find((owner) => owner?.kind === 'Node')?.uid;
    return { apiVersion: 'v1', kind: 'Node', metadata: { name, labels, uid }, status };
  });
}

function requiredLabels({ spec }: Pod): Record<string, string> {
  const [term] = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  const required = (term?.matchExpressions ?? []).filter(({ operator }) => operator === 'In' || operator === 'Exists');
  return { ...Object.fromEntries(required.map(({ key, values }) => [key, values?.[0] ?? ''])), ...spec.nodeSelector };
}

/** ReplicaSets, StatefulSets and DaemonSets that the input lacks, made from their pods, so that a drain treats those as in the original. */
export function placeholderOwners(original: Original): Placeholder[] {
  const active = original.pods.filter((pod) => !isPodTerminal(pod) && !pod.metadata.deletionTimestamp);
  return [...Map.groupBy(active, (pod) => controllerReference(pod)?.uid).values()].flatMap((pods) => {
    const [pod] = pods;
    const owner = pod && controllerReference(pod);
    if (!pod || owner?.apiVersion !== 'apps/v1' || !original.lacks(owner.kind, pod.metadata.namespace)) return [];
    const { apiVersion, kind, name, uid } = owner;
    const template = templateOf(pod, pods);
    const { labels } = template.metadata;
    const deployment = kind === 'ReplicaSet' ? deploymentOf(owner, pod, original) : undefined;
    const spec =
      kind === 'ReplicaSet'
        ? replicaSetSpec(template, pods, deployment)
        : kind === 'DaemonSet'
          ? daemonSetSpec(template, pods)
          : statefulSetSpec(template, pod, pods);
    const metadata = { namespace: pod.metadata.namespace, name, uid, labels, ...(deployment && ownedBy(deployment)) };
    return spec ? { apiVersion, kind, metadata, spec: { selector: { matchLabels: labels }, ...spec } } : [];
  });
}

type Template = ReturnType<typeof templateOf>;

function templateOf({ metadata, spec }: Pod, pods: readonly Pod[]) {
  const shared = Object.entries(metadata.labels ?? {}).filter(
    ([name, value]) => !perPodLabel.test(name) && pods.every((pod) => pod.metadata.labels?.[name] === value),
  );
  return {
    metadata: { labels: Object.fromEntries(shared) },
    spec: { ...spec, nodeName: undefined, hostname: undefined, ephemeralContainers: undefined },
  };
}

function deploymentOf({ name }: OwnerReference, { metadata }: Pod, { objects }: Original): Deployment | undefined {
  return objects.get(`/registry/apps/deployments/${metadata.namespace}/${name.replace(/-[^-]*$/, '')}`) as
    | Deployment
    | undefined;
}

/** With its Deployment's template where the images agree, or the Deployment would roll out. */
function replicaSetSpec(template: Template, pods: readonly Pod[], deployment: Deployment | undefined): object {
  const current = deployment?.spec.template;
  const isCurrent = current?.spec?.containers.every(({ image }) =>
    template.spec.containers.some((one) => one.image === image),
  );
  if (!isCurrent) return { replicas: pods.length, template };
  const labels = { ...current?.metadata?.labels, 'pod-template-hash': template.metadata.labels['pod-template-hash'] };
  return {
    replicas: pods.length,
    selector: { matchLabels: labels },
    template: { ...current, metadata: { ...current?.metadata, labels } },
  };
}

/** Only on the nodes that have one of its pods. */
function daemonSetSpec(template: Template, pods: readonly Pod[]): object {
  const nodeSelectorTerms = pods.flatMap(({ spec: { nodeName, affinity } }) =>
    nodeName
      ? [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: [nodeName] }] }]
      : ((affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? []) as object[]),
  );
  const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } };
  return { updateStrategy, template: { ...template, spec: { ...template.spec, affinity } } };
}

/** `undefined` where the ordinals have a gap. */
function statefulSetSpec(template: Template, { metadata, spec }: Pod, pods: readonly Pod[]): object | undefined {
  const ordinals = pods.map((pod) => Number(pod.metadata.name.split('-').at(-1))).sort((one, other) => one - other);
  const [start = 0] = ordinals;
  if (ordinals.some((ordinal, index) => ordinal !== start + index)) return undefined;
  const { claimed = [], volumes = [] } = Object.groupBy(spec.volumes ?? [], ({ name, persistentVolumeClaim }) =>
    persistentVolumeClaim?.claimName === `${name}-${metadata.name}` ? 'claimed' : 'volumes',
  );
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  return {
    replicas: pods.length,
    ordinals: { start },
    serviceName: spec.subdomain,
    podManagementPolicy: 'Parallel',
    updateStrategy,
    template: { ...template, spec: { ...template.spec, volumes } },
    volumeClaimTemplates: claimed.map(({ name }) => ({ metadata: { name }, spec: claim })),
  };
}
