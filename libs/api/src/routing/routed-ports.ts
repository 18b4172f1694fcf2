import type { EndpointSlice, Service } from '../objects.ts';
import type { IpFamily } from '../strategy/service/ip-validation.ts';
import { type Endpoint, endpointsByPort, nearEndpoints, type Topology, usableEndpoints } from './endpoints.ts';
import { type ServicePort, servicePorts } from './service-ports.ts';

/** A port of a service with the endpoints that one node sends its traffic to. Each mode makes its rules from these. */
export interface RoutedPort extends ServicePort {
  /** Also those that get no new connections. */
  readonly all: readonly Endpoint[];
  /** For the traffic policy `Cluster`. */
  readonly cluster: readonly Endpoint[];
  /** For the traffic policy `Local`. */
  readonly local: readonly Endpoint[];
}

export function routedPorts(
  service: Service,
  slices: readonly EndpointSlice[],
  family: IpFamily,
  topology: Topology,
): RoutedPort[] {
  const endpoints = endpointsByPort(slices, topology.nodeName, family);
  return servicePorts(service, family).map((port) => {
    const all = endpoints.get(port.name) ?? [];
    // Chosen among this node's alone: its last endpoint serves while it terminates, even where other nodes have ready ones.
    const local = usableEndpoints(all.filter((endpoint) => endpoint.local));
    return { ...port, all, cluster: nearEndpoints(all, topology), local };
  });
}
