import { type ContainerStatus, type EndpointSlice, isReady, type Pod, type Service } from '@orrery/api/objects';
import { podsOf } from './pods-of.ts';
import type { Snapshot } from './snapshot-file.ts';

const sliceController = 'endpointslice-controller.k8s.io';

/** Compares the pods of a cluster with those of the snapshot with volumes that it was restored from. */
export class RestoredPods {
  /** By uid. */
  private readonly saved: ReadonlyMap<string, Pod>;

  constructor(snapshot: Pick<Snapshot, 'objects'>) {
    const own = podsOf(snapshot).filter(({ metadata }) => !metadata.annotations?.['kubernetes.io/config.mirror']);
    this.saved = new Map(own.map((pod) => [pod.metadata.uid, pod]));
  }

  /** Those that are not yet as ready in new containers as they were. A restored status says Ready before any container runs. */
  unready(pods: readonly Pod[]): Pod[] {
    return pods.filter((pod) => {
      const saved = this.saved.get(pod.metadata.uid);
      if (!saved || ['Succeeded', 'Failed'].includes(pod.status.phase ?? '')) return false;
      const isBack = ({ name, containerID }: ContainerStatus) =>
        statusesOf(pod).some(
          (now) =>
            now.name === name &&
            now.containerID !== containerID &&
            (now.ready || now.state?.terminated?.exitCode === 0),
        );
      const wereReady = statusesOf(saved).filter(({ ready, state }) => ready && state?.running);
      return (isReady(saved) && !isReady(pod)) || !wereReady.every(isBack);
    });
  }

  /** The Services whose EndpointSlices lack the new address of a restored pod that is Ready. */
  staleServices(pods: readonly Pod[], services: readonly Service[], slices: readonly EndpointSlice[]): Service[] {
    const unready = new Set(this.unready(pods));
    const ready = pods.filter(
      (pod) => this.saved.has(pod.metadata.uid) && isReady(pod) && !unready.has(pod) && !pod.metadata.deletionTimestamp,
    );
    const podsIn = Map.groupBy(ready, ({ metadata }) => metadata.namespace);
    const slicesOf = Map.groupBy(
      slices.filter(({ metadata }) => metadata.labels?.['endpointslice.kubernetes.io/managed-by'] === sliceController),
      ({ metadata }) => `${metadata.namespace}/${metadata.labels?.['kubernetes.io/service-name']}`,
    );
    return services.filter(({ metadata, spec: { selector } }) => {
      const own = slicesOf.get(`${metadata.namespace}/${metadata.name}`);
      if (!own || !selector) return false;
      const endpoints = Map.groupBy(
        own.flatMap((slice) => slice.endpoints ?? []),
        ({ targetRef }) => targetRef?.uid,
      );
      const isListed = (pod: Pod) =>
        endpoints
          .get(pod.metadata.uid)
          ?.every(
            ({ addresses, conditions }) =>
              conditions?.ready !== false && pod.status.podIPs?.some(({ ip }) => ip === addresses[0]),
          );
      const isSelected = (pod: Pod) =>
        Object.entries(selector).every(([key, value]) => pod.metadata.labels?.[key] === value);
      return podsIn.get(metadata.namespace)?.some((pod) => isSelected(pod) && !isListed(pod));
    });
  }

  /** The image names under which containers now run another image than they did. */
  changedImages(pods: readonly Pod[]): string[] {
    const names = pods.flatMap((pod) => {
      const saved = this.saved.get(pod.metadata.uid);
      const before = saved ? imagesOf(saved) : [];
      const differs = ({ container, name, digest }: RunImage) =>
        before.some((one) => one.container === container && one.name === name && one.digest !== digest);
      return imagesOf(pod).flatMap((image) => (differs(image) ? image.name : []));
    });
    return [...new Set(names)];
  }
}

interface RunImage {
  readonly container: string;
  /** As the spec has it. */
  readonly name: string;
  readonly digest: string;
}

function imagesOf(pod: Pod): RunImage[] {
  const containers = [...(pod.spec.initContainers ?? []), ...pod.spec.containers];
  return statusesOf(pod).flatMap(({ name: container, imageID }) => {
    const name = containers.find((one) => one.name === container)?.image;
    return name && imageID ? { container, name, digest: imageID.replace(/^.*@/, '') } : [];
  });
}

function statusesOf({ status }: Pod): ContainerStatus[] {
  return [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
}
