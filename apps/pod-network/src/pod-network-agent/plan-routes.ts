import { type Node, parseIpAddress, podCidrsOf } from '@orrery/api/objects';
import { covers, rangesOf } from '@orrery/api/routing';
import { familyOf } from '@orrery/packet-filter';
import { inFamily } from '../addresses/addresses.ts';
import type { TunnelEnd } from '../node-network/node-network.ts';

/** The ways to the pods of other nodes. */
export interface RoutePlan {
  /** Pod CIDR → the node's address. */
  readonly direct: ReadonlyMap<string, string>;
  readonly tunneled: readonly TunnelEnd[];
}

/**
 * Nodes outside of `subnets` are reached through tunnels; without `subnets` none is. A range outside the cluster's, or one that overlaps our own, gets no
 * route: it would take traffic away from this node. Nodes with our address need none: one machine, one table.
 */
export function planRoutes(
  nodes: readonly Node[],
  own: Node,
  clusterCidrs: readonly string[],
  subnets?: readonly string[],
): RoutePlan {
  const [cluster, ours, near] = [
    clusterCidrs.flatMap(rangesOf),
    podCidrsOf(own).flatMap(rangesOf),
    subnets?.flatMap(rangesOf),
  ];
  const isRoutable = (cidr: string) =>
    rangesOf(cidr).some(
      (range) => covers(cluster, range) && !ours.some(([first, last]) => first <= range[1] && range[0] <= last),
    );
  const isNear = (via = '') => !near || rangesOf(via).some((range) => covers(near, range));
  const ownAddresses = internalAddresses(own);
  const direct = new Map<string, string>();
  const tunneled: TunnelEnd[] = [];
  for (const node of nodes) {
    const addresses = internalAddresses(node);
    const address = inFamily(addresses, 'IPv4');
    if (address === undefined || ownAddresses.includes(address)) continue;
    const podCidrs = podCidrsOf(node).filter(isRoutable);
    const ways = podCidrs.map((cidr) => [cidr, inFamily(addresses, familyOf(cidr))] as const);
    if (ways.every(([, via]) => isNear(via))) {
      for (const [cidr, via] of ways) if (via) direct.set(cidr, via);
    } else if (podCidrs[0] === inFamily(podCidrs, 'IPv4')) tunneled.push({ address, podCidrs });
  }
  return { direct, tunneled };
}

/** Only those that are IP addresses: the API takes any text there. */
export function internalAddresses({ status }: Node): string[] {
  return (status.addresses ?? [])
    .filter(({ type, address }) => type === 'InternalIP' && parseIpAddress(address))
    .map(({ address }) => address);
}
