import {
  type Container,
  type Pod,
  parseAmounts,
  Quantity,
  type ResourceRequirements,
  sameAmounts,
} from '@orrery/api/objects';
import { limitOf } from './pod-amounts.ts';
import { findContainer, findStatus, plannedContainersOf } from './pod-shape.ts';

type Resources = ResourceRequirements | undefined;

/** Whether two states of a pod have the same requests and limits, however they are written. */
export function haveSameSize(one: Pod, other: Pod): boolean {
  const same = (a: Resources, b: Resources) =>
    (['requests', 'limits'] as const).every((kind) => sameAmounts(parseAmounts(a?.[kind]), parseAmounts(b?.[kind])));
  return (
    same(one.spec.resources, other.spec.resources) &&
    plannedContainersOf(one).every(({ name, resources }) => same(resources, findContainer(other, name)?.resources))
  );
}

/** The pod with the requests and limits of another of its states. */
export function withSizeOf(pod: Pod, sized: Pod): Pod {
  return withResources(pod, sized.spec.resources, ({ name }) => findContainer(sized, name)?.resources);
}

/** The pod in the size that an earlier kubelet has granted. Its status tells, so that no file has to. */
export function asGranted(pod: Pod): Pod {
  const { status, spec, metadata } = pod;
  const isPending = status.conditions?.some(({ type }) => type === 'PodResizePending');
  if (!isPending && status.observedGeneration === metadata.generation) return pod;
  return withResources(pod, spec.resources && (status.resources ?? spec.resources), ({ name, resources }) => {
    const known = findStatus(pod, name);
    return known?.resources ? { ...known.resources, requests: known.allocatedResources } : resources;
  });
}

/** The amounts that a container's resize policy allows to change with a restart only; empty where there are none. */
export function fixedSize(pod: Pod, container: Container): string {
  const amounts = (name: string) =>
    [container.resources?.requests?.[name], limitOf(pod, container, name)].map((text = '0') =>
      Quantity.parse(text).milliValue(),
    );
  return (container.resizePolicy ?? [])
    .filter(({ restartPolicy }) => restartPolicy === 'RestartContainer')
    .map(({ resourceName }) => `${resourceName}=${amounts(resourceName).join('/')}`)
    .join();
}

/** The text of a resize event; programs read the JSON in it. */
export function resizeMessage(stage: string, { spec }: Pod, generation: number | undefined, error?: string): string {
  const sizes = (list?: Container[]) => list?.map(({ name, resources = {} }) => ({ name, resources }));
  return `Pod resize ${stage}: ${JSON.stringify({ initContainers: sizes(spec.initContainers), containers: sizes(spec.containers), generation, error })}`;
}

function withResources(pod: Pod, resources: Resources, of: (container: Container) => Resources): Pod {
  const sized = (container: Container) => ({ ...container, resources: of(container) });
  const { containers, initContainers } = pod.spec;
  return {
    ...pod,
    spec: { ...pod.spec, resources, containers: containers.map(sized), initContainers: initContainers?.map(sized) },
  };
}
