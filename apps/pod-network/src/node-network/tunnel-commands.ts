import { familyOf } from '@orrery/packet-filter';
import { gatewayOf, hardwareAddressOf } from '../addresses/addresses.ts';
import { type TunnelEnd, tunnelDevice } from './node-network.ts';

/** Marks our routes among the machine's; no routing daemon has this number. */
export const routeProtocol = '79';

/** Arguments of `ip` that make the device. It learns nothing from packets: the Nodes say where each pod range is. */
export const addTunnel = `link add ${tunnelDevice} type vxlan id 79 dstport 4789 nolearning`.split(' ');

/** Lines for `ip -batch` and `bridge -batch`; all may be repeated. */
export function tunnelCommands(
  own: TunnelEnd,
  mtu: number,
  peers: readonly TunnelEnd[],
): Record<'ip' | 'bridge', string[]> {
  const device = `dev ${tunnelDevice}`;
  const routes = peers.flatMap((peer) =>
    peer.podCidrs.flatMap((cidr) => {
      // The kernel takes an IPv6 next hop without a route only from the link-local range.
      const hop = familyOf(cidr) === 'IPv4' ? firstGateway(peer) : `fe80::${firstGateway(peer)}`;
      return [
        `neighbour replace ${hop} lladdr ${tunnelAddress(peer)} ${device} nud permanent`,
        `route replace ${cidr} via ${hop} ${device} proto ${routeProtocol} onlink`,
      ];
    }),
  );
  return {
    ip: [
      `link set ${device} mtu ${mtu} up`,
      // The node's own packets get this source, so that answers come back through the tunnel.
      ...own.podCidrs.map((cidr) => `address replace ${gatewayOf(cidr)} ${device} ${addressFlags(cidr).join(' ')}`),
      ...routes,
    ],
    bridge: peers.map((peer) => `fdb replace ${tunnelAddress(peer)} ${device} dst ${peer.address} self permanent`),
  };
}

/** The hardware address of a node's device. It outlasts a change of the node's own address. */
export function tunnelAddress(end: TunnelEnd): string {
  return hardwareAddressOf(firstGateway(end));
}

/** An IPv6 address would be of no use during the search for duplicates. */
export function addressFlags(address: string): string[] {
  return familyOf(address) === 'IPv6' ? ['nodad'] : [];
}

function firstGateway({ podCidrs: [first = ''] }: TunnelEnd): string {
  return gatewayOf(first);
}
