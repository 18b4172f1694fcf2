import type { Endpoint } from '../endpoints/endpoints.ts';
import type { ServicePort, ServicePortName } from '../service-ports/service-ports.ts';

/** For each `address:port` of a UDP service, and `:port` of a node port, the `address:port` of the endpoints that serve it. */
export type UdpFronts = ReadonlyMap<string, readonly string[]>;

/** Tracked flows to one address, which the kernel sends to one endpoint. */
export interface Flow {
  readonly ip: string;
  readonly port: string;
  readonly endpointIp: string;
  readonly endpointPort: string;
}

export function udpFronts(
  ports: readonly ServicePort[],
  endpoints: ReadonlyMap<ServicePortName, readonly Endpoint[]>,
): UdpFronts {
  const fronts = new Map<string, string[]>();
  for (const { name, protocol, clusterIp, externalIps, port, nodePort } of ports) {
    if (protocol !== 'udp') continue;
    const serving = (endpoints.get(name) ?? [])
      .filter((one) => one.ready || one.serving)
      .map((one) => `${one.ip}:${one.port}`);
    for (const ip of [clusterIp, ...externalIps]) fronts.set(`${ip}:${port}`, serving);
    if (nodePort > 0) fronts.set(`:${nodePort}`, serving);
  }
  return fronts;
}

/** The flows in the output of `conntrack -L` that go to a service but to none of its endpoints, each once. */
export function staleFlows(listing: string, fronts: UdpFronts): Flow[] {
  const stale = new Map<string, Flow>();
  const flows = listing.matchAll(/ dst=([\d.]+) sport=\d+ dport=(\d+) .*?src=([\d.]+) dst=\S+ sport=(\d+)/g);
  for (const [, ip = '', port = '', endpointIp = '', endpointPort = ''] of flows) {
    const serving = fronts.get(`${ip}:${port}`) ?? fronts.get(`:${port}`);
    const endpoint = `${endpointIp}:${endpointPort}`;
    if (serving && !serving.includes(endpoint))
      stale.set(`${ip}:${port} ${endpoint}`, { ip, port, endpointIp, endpointPort });
  }
  return [...stale.values()];
}
