import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { networkInterfaces } from 'node:os';
import type { ClusterNetwork } from '@orrery/service';
import { JoinError } from './join-error.ts';
import { nodeAddressProblem } from './node-address-rules.ts';

/** Throws `JoinError` unless this machine has the addresses, and may be a node with them. */
export function checkNodeAddresses(addresses: readonly string[], network: ClusterNetwork): void {
  const problem = nodeAddressProblem(addresses, network);
  if (problem) throw new JoinError(`${problem}; choose with --node-ip`);
  const missing = addresses.find((address) => !linkWith(address));
  if (missing) throw new JoinError(`no interface of this host has the address ${missing}`);
}

/** The address from which this machine reaches the cluster's first one, and for dual stack an IPv6 address of the same link. */
export async function addressesTowards({ gatewayIp, ipv6 }: ClusterNetwork): Promise<string[]> {
  const socket = createSocket('udp4');
  try {
    // Connecting chooses a route and sends nothing.
    socket.connect(9, gatewayIp);
    await once(socket, 'connect');
    const { address } = socket.address();
    // The oldest comes last; newer ones may be temporary.
    const second = ipv6 && linkWith(address)?.findLast(({ family, scopeid }) => family === 'IPv6' && scopeid === 0);
    return second ? [address, second.address] : [address];
  } finally {
    socket.close();
  }
}

function linkWith(address: string) {
  return Object.values(networkInterfaces()).find((all) => all?.some((one) => one.address === address));
}
