import { familyOf } from '@orrery/packet-filter';
import type { HostPorts } from '@orrery/service';
import { neighbourDiscovery } from '../addresses/neighbour-discovery.ts';

/** What pods may reach on the host, whatever its firewall says. */
export interface HostAccess extends HostPorts {
  /** Where the cluster's services listen, one address for each family. */
  readonly addresses: readonly string[];
}

/** Matches of the packets from pods that the host accepts at `address`: responses, and requests to the cluster's own ports. */
export function hostAccessMatches(address: string, ports: HostPorts): string[] {
  return [
    '-m conntrack --ctstate RELATED,ESTABLISHED',
    ...(familyOf(address) === 'IPv6' ? neighbourDiscovery : []),
    ...(['tcp', 'udp'] as const).flatMap((protocol) =>
      ports[protocol].map(({ first, last }) => `-d ${address} -p ${protocol} -m ${protocol} --dport ${first}:${last}`),
    ),
  ];
}
