import {
  type ApiObject,
  claimOfVolume,
  type PersistentVolumeClaim,
  type Pod,
  requiredKeys,
  type StatefulSet,
} from '@orrery/api/objects';
import { type ImportedObjects, objectsOf } from './imported-object.ts';

/** An object without uid and creation time. */
export interface Placeholder {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: Partial<ApiObject['metadata']> & { readonly name: string };
  readonly [field: string]: unknown;
}

const capacity = { storage: '1Gi' };
const accessModes = ['ReadWriteMany'];

/**
 * What the imported objects need from kinds of which the input has no object, as after `kubectl get all`. Where it has some, a missing one is missing in the
 * original too. Namespaces may exist already.
 */
export function* placeholdersFor(objects: ImportedObjects): Iterable<Placeholder> {
  const kinds = new Set([...objects.values()].map(({ kind }) => kind));
  const needed = [
    ...objectsOf<Pod>(objects, 'core/pods').flatMap((pod) => [...neededByPod(pod)]),
    ...objectsOf<StatefulSet>(objects, 'apps/statefulsets').flatMap(revisionOf),
  ];
  yield* mergedData(needed.filter(({ kind }) => !kinds.has(kind)));
  for (const name of new Set([...objects.values()].flatMap(({ metadata }) => metadata.namespace ?? []))) {
    if (name === 'default' || name.startsWith('kube-')) continue;
    const lifecycle = { spec: { finalizers: ['kubernetes'] }, status: { phase: 'Active' } };
    yield { apiVersion: 'v1', kind: 'Namespace', metadata: { name }, ...lifecycle };
  }
  if (kinds.has('PersistentVolume')) return;
  // The caller has added the PVCs above by now.
  yield* objectsOf<PersistentVolumeClaim>(objects, 'core/persistentvolumeclaims').flatMap(volumeOf);
}

/** Ready and labelled from the start, or the controllers would remove its pods before its kubelet has reported. */
export function placeholderNode(name: string): Placeholder {
  const platform = { 'kubernetes.io/os': 'linux', 'kubernetes.io/arch': 'amd64' };
  const labels = { ...platform, 'beta.kubernetes.io/os': 'linux', 'beta.kubernetes.io/arch': 'amd64' };
  const status = { conditions: [{ type: 'Ready', status: 'True' }] };
  return { apiVersion: 'v1', kind: 'Node', metadata: { name, labels }, status };
}

function* neededByPod(pod: Pod): Iterable<Placeholder> {
  const { spec } = pod;
  const { namespace } = pod.metadata;
  const core = (kind: string, name: string) => ({ apiVersion: 'v1', kind, metadata: { namespace, name } });
  for (const source of ['secret', 'configMap'] as const) {
    for (const [name, keys] of requiredKeys(spec, source)) {
      if (name === 'kube-root-ca.crt') continue;
      const data = Object.fromEntries(keys.map((key) => [key, '']));
      yield { ...core(source === 'secret' ? 'Secret' : 'ConfigMap', name), data };
    }
  }
  const { serviceAccountName, priorityClassName, runtimeClassName, preemptionPolicy } = spec;
  if (serviceAccountName) yield core('ServiceAccount', serviceAccountName);
  if (priorityClassName && !priorityClassName.startsWith('system-')) {
    const fields = { metadata: { name: priorityClassName }, value: spec.priority ?? 0, preemptionPolicy };
    yield { apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', ...fields };
  }
  if (runtimeClassName) {
    const overhead = spec.overhead && { overhead: { podFixed: spec.overhead } };
    const fields = { metadata: { name: runtimeClassName }, handler: 'runc', ...overhead };
    yield { apiVersion: 'node.k8s.io/v1', kind: 'RuntimeClass', ...fields };
  }
  for (const volume of spec.volumes ?? []) {
    const { name } = claimOfVolume(pod, volume) ?? {};
    if (name === undefined) continue;
    const isBlock = spec.containers.some(({ volumeDevices }) => volumeDevices?.some((one) => one.name === volume.name));
    const annotations = { 'pv.kubernetes.io/bind-completed': 'yes' };
    yield {
      ...core('PersistentVolumeClaim', name),
      metadata: { namespace, name, annotations, ...(volume.ephemeral && ownedBy(pod)) },
      spec: {
        accessModes,
        resources: { requests: capacity },
        volumeMode: isBlock ? 'Block' : 'Filesystem',
        volumeName: `${namespace}.${name}`.slice(0, 253),
      },
      status: { phase: 'Bound', accessModes, capacity },
    };
  }
}

function volumeOf({ metadata: { namespace, name, uid }, spec, status }: PersistentVolumeClaim): Placeholder[] {
  if (!spec.volumeName || status.phase !== 'Bound') return [];
  const { volumeName, accessModes, volumeMode, storageClassName } = spec;
  const fields = { accessModes, volumeMode, storageClassName, capacity: status.capacity ?? capacity };
  const claimRef = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name, uid };
  return [
    {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: volumeName },
      spec: { ...fields, claimRef, hostPath: { path: `/placeholders/${volumeName}` } },
      status: { phase: 'Bound' },
    },
  ];
}

/** Without it, the controller would name the template's revision differently and replace every pod. */
function revisionOf(set: StatefulSet): Placeholder[] {
  const { template } = set.spec;
  const name = set.status.updateRevision;
  if (!name) return [];
  return [
    {
      apiVersion: 'apps/v1',
      kind: 'ControllerRevision',
      metadata: { namespace: set.metadata.namespace, name, labels: template.metadata?.labels, ...ownedBy(set) },
      data: { spec: { template: { ...template, $patch: 'replace' } } },
      revision: 1,
    },
  ];
}

function ownedBy({ apiVersion, kind, metadata: { name, uid } }: ApiObject) {
  return { ownerReferences: [{ apiVersion, kind, name, uid, controller: true, blockOwnerDeletion: true }] };
}

/** One of each object, with the keys that any pod needs. */
function mergedData(all: readonly Placeholder[]): Placeholder[] {
  const groups = Map.groupBy(all, ({ kind, metadata }) => `${kind}/${metadata.namespace}/${metadata.name}`);
  return [...groups.values()].flatMap(([first, ...others]) => {
    for (const { data } of others) Object.assign(first?.data ?? {}, data);
    return first ?? [];
  });
}
