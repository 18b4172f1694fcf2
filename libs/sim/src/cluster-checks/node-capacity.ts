import { Node, Pod, Quantity } from '@orrery/api/objects';
import { isPodTerminal } from '@orrery/controller';
import { changeOf, type StoredObjects } from '../cluster-model/stored-objects.ts';
import { type Invariant, type Observed, sum } from './invariant.ts';

/** The pods that the scheduler has bound fit their node. During faults it can lose track of recent bindings, and the kubelet has to reject the pod. */
export function boundCapacity({ objects, disturbances }: Observed): Invariant {
  const boundAt = new Map<string, number>();
  const isKnown = ({ metadata }: Pod): boolean => {
    const at = boundAt.get(metadata.uid);
    return at !== undefined && !(disturbances.isDisturbed && disturbances.isRecent(at));
  };
  return (change) => {
    const pod = changeOf(Pod, change)?.object;
    if (pod === undefined || change.subresource !== 'binding') return undefined;
    boundAt.set(pod.metadata.uid, disturbances.now);
    const node = objects.get(Node, { name: pod.spec.nodeName ?? '' });
    return (
      node &&
      overcommitment(
        node,
        podsOn(objects, node).filter((one) => one === pod || isKnown(one)),
        'bound to',
      )
    );
  };
}

/** The pods that have running containers fit their node, whatever the scheduler has done. */
export function runningCapacity({ objects, disturbances }: Observed): Invariant {
  return (_, sandboxes) => {
    const counted = sandboxes.filter(({ running, uid }) => running.length > 0 && !disturbances.forceDeleted.has(uid));
    const runs = ({ metadata }: Pod) => counted.some(({ uid }) => uid === metadata.uid);
    return objects
      .list(Node)
      .map((node) => overcommitment(node, podsOn(objects, node).filter(runs), 'running on'))
      .find(Boolean);
  };
}

export function fits(objects: StoredObjects, pod: Pod, node: Node): boolean {
  return requestedCpu([...podsOn(objects, node), pod]) <= millicores(node.status.allocatable?.cpu);
}

function podsOn(objects: StoredObjects, node: Node): Pod[] {
  return objects.list(Pod).filter((pod) => pod.spec.nodeName === node.metadata.name && !isPodTerminal(pod));
}

function overcommitment({ metadata, status }: Node, pods: readonly Pod[], relation: string): string | undefined {
  const [requested, allocatable] = [requestedCpu(pods), millicores(status.allocatable?.cpu)];
  return requested > allocatable
    ? `the pods ${relation} ${metadata.name} request ${requested}m of its ${allocatable}m CPU`
    : undefined;
}

function requestedCpu(pods: readonly Pod[]): number {
  return sum(pods.flatMap(({ spec }) => spec.containers.map(({ resources }) => millicores(resources?.requests?.cpu))));
}

function millicores(quantity = '0'): number {
  return Number(Quantity.parse(quantity).milliValue());
}
