import type { RoutedPort } from '@orrery/api/routing';

/** For each `address:port` of a UDP service, and `:port` of a node port, the `address:port` of the endpoints that serve it. */
export type UdpFronts = ReadonlyMap<string, readonly string[]>;

/** Tracked flows to one address, which the kernel sends to one endpoint. */
export interface Flow {
  readonly ip: string;
  readonly port: string;
  readonly endpointIp: string;
  readonly endpointPort: string;
}

/** One entry of `UdpFronts`. */
export interface UdpFront {
  readonly front: string;
  readonly serving: readonly string[];
}

export function udpFronts({ protocol, clusterIp, externalIps, port, nodePort, all }: RoutedPort): UdpFront[] {
  if (protocol !== 'udp') return [];
  const serving = all.filter((one) => one.ready || one.serving).map((one) => `${one.ip}:${one.port}`);
  const fronts = [clusterIp, ...externalIps].map((ip) => `${ip}:${port}`);
  return [...fronts, ...(nodePort > 0 ? [`:${nodePort}`] : [])].map((front) => ({ front, serving }));
}

/** The flows in the output of `conntrack -L` that go to a service but to none of its endpoints, each once. */
export function staleFlows(listing: string, fronts: UdpFronts): Flow[] {
  const stale = new Map<string, Flow>();
  const flows = listing.matchAll(/ dst=(\S+) sport=\d+ dport=(\d+) .*?src=(\S+) dst=\S+ sport=(\d+)/g);
  for (const [, ip = '', port = '', endpointIp = '', endpointPort = ''] of flows) {
    const serving = fronts.get(`${ip}:${port}`) ?? fronts.get(`:${port}`);
    const endpoint = `${endpointIp}:${endpointPort}`;
    if (serving && !serving.includes(endpoint))
      stale.set(`${ip}:${port} ${endpoint}`, { ip, port, endpointIp, endpointPort });
  }
  return [...stale.values()];
}
