import { offsetInCidr, parseCidr } from '@orrery/api/objects';
import { type ClusterNetwork, inEachFamily } from '@orrery/service';

/** Unspecified, loopback, link-local, multicast, and IPv4 written as IPv6. */
const specialRanges = ['0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '224.0.0.0/3', '::/64', 'fe80::/10', 'ff00::/8'];

export function isInRange(address: string, cidr: string): boolean {
  return offsetInCidr(parseCidr(cidr), address) !== undefined;
}

/** Why no machine can be a node with these addresses; `undefined` where one can. */
export function nodeAddressProblem(addresses: readonly string[], network: ClusterNetwork): string | undefined {
  const families = network.ipv6 ? ['0.0.0.0/0', '::/0'] : ['0.0.0.0/0'];
  if (addresses.length !== families.length || !families.every((all, index) => isInRange(addresses[index] ?? '', all))) {
    return `a node of this cluster needs ${network.ipv6 ? 'an IPv4 and an IPv6' : 'one IPv4'} address, not "${addresses.join()}"`;
  }
  const closed = [
    specialRanges,
    inEachFamily(network, 'clusterCidr'),
    inEachFamily(network, 'serviceCidr'),
    network.loadBalancerCidr ?? [],
  ].flat();
  for (const address of addresses) {
    const range = closed.find((cidr) => isInRange(address, cidr));
    if (range) return `${address} is in the reserved CIDR ${range}`;
  }
  return undefined;
}
