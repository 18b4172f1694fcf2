import { type ApiObject, decodeObject, type PersistentVolume, type Pod, type Secret } from '@orrery/api/objects';
import { podsOf, type Snapshot, someOf } from '@orrery/control';
import { statev1 } from '@orrery/proto';
import { orElse } from '@orrery/runtime';

/** In volume sources. The last three are those of a projected pod certificate. */
const pathFields: ReadonlySet<string> = new Set(['path', 'keyPath', 'certificateChainPath', 'credentialBundlePath']);

/**
 * The API server stores a snapshot's objects without validating them, and kubelets make paths of their names. Returns the key of the first object that
 * could lead such a path elsewhere, or that cannot be read.
 */
export function unsafeObject({ objects }: Snapshot): string | undefined {
  // The check throws for an object that has another shape than its kind.
  return objects.find(({ key, value }) => !orElse(() => isSafe(key, decodeObject(value)), false))?.key;
}

/** Whether a file that an exec wrote in a simulated pod has a path that no shell would have recorded, or cannot be read. */
export function hasUnsafeExecWrite({ execWrites }: Snapshot): boolean {
  try {
    const writes = (execWrites?.pods ?? []).flatMap((pod) => statev1.ExecWrites.decode(pod.writes).writes);
    return writes.some(({ path }) => hasDots(path));
  } catch {
    // They are no `ExecWrites`.
    return true;
  }
}

/** Warns of the pods and PVs that can reach the host although the nodes have their own hostPaths: `/proc` and `/dev` are the host's. */
export function hostAccessWarnings(snapshot: Snapshot): string[] {
  return [...podWarnings(snapshot), ...volumeWarnings(snapshot)];
}

function podWarnings(snapshot: Snapshot): string[] {
  const names = podsOf(snapshot)
    .filter(({ metadata }) => !metadata.annotations?.['kubernetes.io/config.mirror'])
    .filter(({ spec }) => {
      const containers = [...(spec.initContainers ?? []), ...spec.containers];
      const isOpen = containers.some(
        ({ securityContext, ports }) => securityContext?.privileged || ports?.some(({ hostPort }) => hostPort),
      );
      return (
        isOpen || spec.hostNetwork || spec.hostPID || spec.hostIPC || spec.volumes?.some(({ hostPath }) => hostPath)
      );
    })
    .map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
  if (names.length === 0) return [];
  return [`these pods are privileged, or use their node's paths, ports or namespaces: ${someOf(names)}`];
}

/** Unclaimed ones count too, because a claim may bind at any time. */
function volumeWarnings({ objects }: Snapshot): string[] {
  const names = objects
    .filter(({ key }) => key.startsWith('/registry/core/persistentvolumes/'))
    .map(({ value }) => decodeObject<PersistentVolume>(value))
    .filter(({ spec }) => spec.hostPath || spec.local)
    .map(({ metadata }) => metadata.name);
  if (names.length === 0) return [];
  return [`these PVs use their node's paths or devices, which can lead to this host's: ${someOf(names)}`];
}

function isSafe(key: string, object: ApiObject): boolean {
  const { name, namespace, uid } = object.metadata;
  if (!key.startsWith('/registry/') || !isSegment(name) || ![namespace, uid].every(isSegmentOrAbsent)) return false;
  const isKind = (resource: string) => key.startsWith(`/registry/core/${resource}/`);
  // A kubelet goes by the object, and not by its key.
  if (isKind('pods') || (object.kind === 'Pod' && object.apiVersion === 'v1')) return isSafePod(object as Pod);
  if (isKind('persistentvolumes')) return isSafeVolume(object as PersistentVolume);
  if (!isKind('secrets') && !isKind('configmaps')) return true;
  const { data, binaryData } = object as Secret & { binaryData?: object };
  return Object.keys({ ...data, ...binaryData }).every(isSegment);
}

function isSafeVolume({ spec: { csi, hostPath, local } }: PersistentVolume): boolean {
  return isSegmentOrAbsent(csi?.driver) && !hasEscapingPath([hostPath, local]);
}

function isSafePod({ metadata, spec, status = {} }: Pod): boolean {
  const containers = [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])];
  const statuses = [status.initContainerStatuses, status.containerStatuses, status.ephemeralContainerStatuses].flatMap(
    (list) => list ?? [],
  );
  const volumes = spec.volumes ?? [];
  return (
    [...containers, ...volumes, ...statuses].every(({ name }) => isSegment(name)) &&
    isSegmentOrAbsent(metadata.annotations?.['kubernetes.io/config.hash']) &&
    statuses.every(
      ({ restartCount = 0, containerID = '' }) => Number.isInteger(restartCount) && !hasDots(containerID),
    ) &&
    containers.every(({ volumeMounts = [] }) => volumeMounts.every(({ subPath = '' }) => !hasDots(subPath))) &&
    volumes.every(
      ({ configMap, secret, downwardAPI, projected, hostPath, csi }) =>
        !hasEscapingPath([configMap, secret, downwardAPI, projected, hostPath]) && isSegmentOrAbsent(csi?.driver),
    )
  );
}

function hasEscapingPath(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return Object.entries(value).some(([field, part]) => (pathFields.has(field) ? hasDots(part) : hasEscapingPath(part)));
}

function hasDots(path: unknown): boolean {
  return typeof path !== 'string' || path.split('/').includes('..');
}

function isSegment(name: unknown): boolean {
  return typeof name === 'string' && !/^\.{0,2}$|[/\0]/.test(name);
}

function isSegmentOrAbsent(name: unknown): boolean {
  return name === undefined || name === '' || isSegment(name);
}
