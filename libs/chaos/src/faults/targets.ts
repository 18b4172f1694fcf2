import { Node, Pod } from '@orrery/api/objects';
import { isPodActive } from '@orrery/controller';
import type { Random } from '@orrery/runtime';
import type { ChaosCluster, ServiceInstance } from '../cluster/chaos-cluster.ts';
import { leaderOf } from '../cluster/instance-orders.ts';
import { ChaosError } from '../description/chaos-error.ts';
import { countsStrikes, type Fault, isForPods } from '../description/fault.ts';
import { withinReach } from './within-reach.ts';

/** An error lists so many, and counts the others. */
const candidatesMax = 40;

/** Throws `ChaosError` with the candidates for a service, instance, peer or node that the cluster does not have. Pods may yet be created. */
export function checkTargets(cluster: ChaosCluster, fault: Fault): void {
  if (isForPods(fault)) return;
  for (const field of ['service', 'instance', 'peer', 'node'] as const) {
    const name = fault[field];
    if (name !== undefined) instancesNamed(cluster, name, field);
  }
}

/** The instances that a round of a fault strikes. A node counts as one, with all its services. Throws `ChaosError` where it aims at none. */
export async function instancesOf(
  cluster: ChaosCluster,
  fault: Fault,
  random: Random,
  warn: (warning: string) => void,
): Promise<ServiceInstance[]> {
  const { service, instance: unit, leader } = fault;
  const nodes = await nodesOf(cluster, fault);
  const holder = leader && service !== undefined ? await leaderOf(cluster, service) : undefined;
  if (holder === '') throw new ChaosError(`no instance holds the Lease kube-system/kube-${service}`);
  const selected = cluster.instances.filter(
    (one) =>
      (service === undefined || one.service.name === service) &&
      (unit === undefined || one.unit === unit) &&
      (holder === undefined || one.instance === holder) &&
      (nodes === undefined || (one.service.perNode === true && nodes.includes(one.instance))),
  );
  if (selected.length === 0)
    throw new ChaosError(
      `no instance of a service fits the aim; ${candidates(cluster.instances.map((one) => one.unit))}`,
    );
  const aimed = withinReach(cluster, fault, selected, nodes, warn);
  if (fault.count !== undefined && countsStrikes(fault)) return aimed;
  const groupOf = (one: ServiceInstance) => (one.service.perNode ? one.instance : one.unit);
  const struck = chosen([...new Set(aimed.map(groupOf))], fault, random);
  return aimed.filter((one) => struck.includes(groupOf(one)));
}

/** The pods that a round of a fault strikes. Throws `ChaosError` where it aims at none. */
export async function podsOf(cluster: ChaosCluster, fault: Fault, home: string, random: Random): Promise<Pod[]> {
  const { namespace = home, pod, podLabels: labelSelector, container = '*' } = fault;
  const nodes = await nodesOf(cluster, fault);
  const { items } = await cluster.api.list(Pod, { namespace, labelSelector });
  const aimed = items.filter(
    (one) =>
      isPodActive(one) &&
      (pod === undefined || one.metadata.name === pod) &&
      (nodes === undefined || nodes.includes(one.spec.nodeName ?? '')) &&
      (container === '*' ||
        [...one.spec.containers, ...(one.spec.initContainers ?? [])].some(({ name }) => name === container)),
  );
  if (aimed.length > 0) return chosen(aimed, fault, random);
  const all = labelSelector === undefined ? items : (await cluster.api.list(Pod, { namespace })).items;
  const textOf = ({ metadata, spec }: Pod) =>
    container === '*' ? metadata.name : `${metadata.name} (${spec.containers.map(({ name }) => name).join(', ')})`;
  throw new ChaosError(
    `no pod in the namespace ${namespace} fits the aim; ${candidates(all.filter(isPodActive).map(textOf))}`,
  );
}

/** The other pods that a fault's `peer` selects. Throws `ChaosError` where there is none. */
export async function peersOf(
  cluster: ChaosCluster,
  { peer }: Fault,
  targets: readonly Pod[],
): Promise<Pod[] | undefined> {
  if (peer === undefined || targets.length === 0) return undefined;
  const { items } = await cluster.api.list(Pod, { namespace: targets[0]?.metadata.namespace, labelSelector: peer });
  const uids = new Set(targets.map(({ metadata }) => metadata.uid));
  const peers = items.filter((pod) => isPodActive(pod) && !uids.has(pod.metadata.uid));
  if (peers.length === 0) throw new ChaosError(`the peer ${peer} selects no pod beside the targets`);
  return peers;
}

/** Throws `ChaosError` with the names that there are. */
export function instancesNamed(
  { instances }: ChaosCluster,
  name: string,
  as: 'service' | 'instance' | 'peer' | 'node',
): ServiceInstance[] {
  const namesOf = ({ service, unit, instance }: ServiceInstance) =>
    ({
      service: [service.name],
      instance: [unit],
      peer: [service.name, unit],
      node: service.perNode ? [instance] : [],
    })[as];
  const found = instances.filter((one) => namesOf(one).includes(name));
  if (found.length > 0) return found;
  throw new ChaosError(`there is no ${as} "${name}"; ${candidates([...new Set(instances.flatMap(namesOf))])}`);
}

function candidates(names: readonly string[]): string {
  const more = names.length > candidatesMax ? ` and ${names.length - candidatesMax} more` : '';
  return `there are ${names.slice(0, candidatesMax).join(', ') || 'none'}${more}`;
}

/** `undefined`: the fault names no nodes. */
async function nodesOf({ api }: ChaosCluster, { node, nodeLabels }: Fault): Promise<string[] | undefined> {
  if (nodeLabels === undefined) return node === undefined ? undefined : [node];
  const { items } = await api.list(Node, { labelSelector: nodeLabels });
  return items.map(({ metadata }) => metadata.name).filter((name) => name === (node ?? name));
}

/** Keeps the order of `all`. */
function chosen<T>(all: readonly T[], { count, share, chance }: Fault, random: Random): T[] {
  if (chance !== undefined) return all.filter(() => random.next() < chance);
  // Less a little, or 0.28 of 25 would be 8.
  let wanted = count ?? Math.ceil((share ?? 1) * all.length - 1e-9);
  return all.filter((_, index) => {
    const isTaken = random.next() * (all.length - index) < wanted;
    if (isTaken) wanted -= 1;
    return isTaken;
  });
}
