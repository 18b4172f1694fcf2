import type { EndpointSlice } from '../objects.ts';
import type { IpFamily } from '../strategy/service/ip-validation.ts';
import { addressIn } from './addresses.ts';
import { type ServicePortName, servicePortName } from './service-ports.ts';

/** An address that serves a port of a service. */
export interface Endpoint {
  readonly ip: string;
  readonly port: number;
  /** Takes new connections: ready and not on its way out. */
  readonly ready: boolean;
  /** Still answers, though it may be on its way out. */
  readonly serving: boolean;
  readonly terminating: boolean;
  /** On this node. */
  readonly local: boolean;
  /** Known to be on another node. A slice that was written by hand may name none. */
  readonly elsewhere?: boolean;
  /** The nodes and zones whose traffic it is meant for. */
  readonly forNodes?: readonly string[] | undefined;
  readonly forZones?: readonly string[] | undefined;
}

/** Endpoints of each service port, each address once, sorted by address. */
export function endpointsByPort(
  slices: readonly EndpointSlice[],
  nodeName: string,
  family: IpFamily,
): Map<ServicePortName, Endpoint[]> {
  const byPort = new Map<ServicePortName, Map<string, Endpoint>>();
  for (const slice of slices) {
    const service = slice.metadata.labels?.['kubernetes.io/service-name'];
    if (service === undefined || slice.addressType !== family) continue;
    if (slice.metadata.labels?.['service.kubernetes.io/headless'] !== undefined) continue;
    for (const port of slice.ports ?? []) {
      // The API does not check this number, and one wrong rule would fail those of all services.
      if (port.port === undefined || port.port < 1 || port.port > 65_535) continue;
      const name = servicePortName(slice.metadata.namespace ?? '', service, port.name ?? '');
      const endpoints = byPort.getOrInsertComputed(name, () => new Map());
      for (const endpoint of slice.endpoints ?? []) {
        const { ready = true, serving = ready, terminating = false } = endpoint.conditions ?? {};
        const ip = addressIn(family, endpoint.addresses[0] ?? '');
        if (ip === undefined) continue;
        const local = endpoint.nodeName === nodeName;
        const forNodes = endpoint.hints?.forNodes?.map((hint) => hint.name);
        const forZones = endpoint.hints?.forZones?.map((hint) => hint.name);
        endpoints.set(`${ip}:${port.port}`, {
          ip,
          port: port.port,
          ready,
          serving,
          terminating,
          local,
          elsewhere: !local && endpoint.nodeName !== undefined,
          forNodes,
          forZones,
        });
      }
    }
  }
  return new Map([...byPort].map(([name, endpoints]) => [name, [...endpoints.values()].sort(byAddress)]));
}

/**
 * The endpoints that traffic goes to: the ready ones; when there are none, those that still serve while they terminate, so that a last
 * connection during a rolling update is not refused (upstream's ProxyTerminatingEndpoints).
 */
export function usableEndpoints(endpoints: readonly Endpoint[]): Endpoint[] {
  const ready = endpoints.filter((endpoint) => endpoint.ready);
  return ready.length > 0 ? ready : endpoints.filter((endpoint) => endpoint.serving && endpoint.terminating);
}

/** Where a node is. */
export interface Topology {
  readonly nodeName: string;
  readonly zone: string | undefined;
}

/** The usable endpoints that are hinted for this node, or else for its zone. Hints count only where every ready endpoint has them and one is for here. */
export function nearEndpoints(endpoints: readonly Endpoint[], { nodeName, zone }: Topology): Endpoint[] {
  const ready = endpoints.filter((endpoint) => endpoint.ready);
  for (const [hint, here] of [
    ['forNodes', nodeName],
    ['forZones', zone],
  ] as const) {
    const near = ready.filter((endpoint) => endpoint[hint]?.includes(here ?? ''));
    if (near.length > 0 && ready.every((endpoint) => endpoint[hint]?.length)) return near;
  }
  return usableEndpoints(endpoints);
}

function byAddress(a: Endpoint, b: Endpoint): number {
  const left = `${a.ip}:${a.port}`;
  const right = `${b.ip}:${b.port}`;
  return left < right ? -1 : left > right ? 1 : 0;
}
