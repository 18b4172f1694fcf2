import type { Pod } from '@orrery/api/objects';
import { covers, rangesOf } from '@orrery/api/routing';

/** The IPs of a node's pods that are outside its pod CIDRs, sorted. */
export interface PodRoutePlan {
  readonly routed: readonly string[];
  /** Outside the cluster CIDR too. A route could take an address of the host's own network away from it. */
  readonly foreign: readonly string[];
}

export function planPodRoutes(
  pods: readonly Pod[],
  podCidrs: readonly string[],
  clusterCidrs: readonly string[],
): PodRoutePlan {
  const ips = pods
    // A finished pod still reports the IP that it has released.
    .filter(({ spec, status }) => !spec.hostNetwork && status.phase !== 'Succeeded' && status.phase !== 'Failed')
    .flatMap(({ status }) => status.podIPs ?? [])
    .map(({ ip }) => ip)
    .filter((ip) => !isIn(podCidrs, ip))
    .sort();
  return { routed: ips.filter((ip) => isIn(clusterCidrs, ip)), foreign: ips.filter((ip) => !isIn(clusterCidrs, ip)) };
}

function isIn(cidrs: readonly string[], ip: string): boolean {
  return rangesOf(ip).some((range) => covers(cidrs.flatMap(rangesOf), range));
}
