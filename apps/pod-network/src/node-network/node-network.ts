import type { IpFamily } from '@orrery/packet-filter';

/** Links, addresses and routes of one network namespace. Each call brings the node to the state that it names; failures are `NodeNetworkError`. */
export interface NodeNetwork {
  /** A bridge that is up and has this address (`10.244.0.1/24`). */
  ensureBridge(name: string, address: string): Promise<void>;
  /** Passes the IPv4 and IPv6 packets on one bridge through the packet filter. Fails without the kernel module br_netfilter. */
  filterBridge?(name: string): Promise<void>;
  /** A device that is up, leads nowhere and takes the traffic for `cidrs`, sent from the address `source` by processes of this node. */
  ensureSink(name: string, cidrs: readonly string[], source: string): Promise<void>;
  ensureRoute(cidr: string, via: string): Promise<void>;
  /** The routes that were made here and still exist: CIDR → next hop. */
  routes?(family: IpFamily): Promise<Map<string, string>>;
  /** The link that has the address or, without one, the default route. */
  uplink?(address?: string): Promise<Uplink | undefined>;
  /** The device `tunnelDevice`, and routes through it to the pods of `peers`. */
  ensureTunnel?(own: TunnelEnd, mtu: number, peers: readonly TunnelEnd[]): Promise<void>;
  removeRoute(cidr: string): Promise<void>;
  /** Nothing happens where there is no such device. */
  removeLink(name: string): Promise<void>;
  /** Sets a kernel parameter (`net/ipv4/ip_forward`) and answers what it was. */
  setParameter(path: string, value: string): Promise<string>;
}

export interface Uplink {
  readonly mtu: number;
  /** CIDRs of the hosts that are reached without a router. */
  readonly subnets: readonly string[];
}

export const tunnelDevice = 'orrery-vxlan';
/** Bytes that VXLAN over IPv4 adds to a packet. */
export const tunnelOverhead = 50;

/** A node as an end of tunnels, which carry both families over IPv4. */
export interface TunnelEnd {
  readonly address: string;
  /** IPv4 first. */
  readonly podCidrs: readonly string[];
}

/** A change of the node's network was refused. */
export class NodeNetworkError extends Error {
  override readonly name = 'NodeNetworkError';
  constructor(
    readonly command: string,
    readonly output: string,
  ) {
    super(`${command} failed: ${output.trim()}`);
  }
}
