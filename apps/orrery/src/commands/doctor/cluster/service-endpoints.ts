import type { EndpointSlice, Node, Service } from '@orrery/api/objects';
import { internalIps, isReady } from './choose-nodes.ts';
import type { BuiltIn } from './plan-checks.ts';

/** As many as a cluster can have servers. */
const endpointsMax = 5;

export const builtInServices = {
  dns: { namespace: 'kube-system', name: 'kube-dns', port: 53, protocol: 'UDP' },
  api: { namespace: 'default', name: 'kubernetes', port: 443, protocol: 'TCP' },
  ingress: { namespace: 'kube-system', name: 'orrery-ingress', port: 80, protocol: 'TCP' },
} as const;

interface ReadyEndpoint {
  readonly ip: string;
  readonly nodeName: string | undefined;
  readonly ports: NonNullable<EndpointSlice['ports']>;
}

/** The ready IPv4 endpoints of a Service, each with the ports of its slice. */
export function readyEndpoints(name: string, slices: readonly EndpointSlice[]): ReadyEndpoint[] {
  return slices
    .filter(
      ({ metadata, addressType }) => metadata.labels?.['kubernetes.io/service-name'] === name && addressType === 'IPv4',
    )
    .flatMap(({ endpoints, ports }) =>
      (endpoints ?? [])
        .filter(({ conditions }) => conditions?.ready !== false)
        .map(({ addresses: [ip = ''], nodeName }) => ({ ip, nodeName, ports: ports ?? [] })),
    );
}

/** `undefined` while the Service is missing or has no endpoint. Endpoints on nodes that are not Ready are left out, as those nodes are. */
export function findBuiltIn(
  step: BuiltIn['step'],
  service: Service | undefined,
  slices: readonly EndpointSlice[],
  nodes: readonly Node[],
): BuiltIn | undefined {
  const { name, port, protocol } = builtInServices[step];
  const servicePort = service?.spec.ports?.find((one) => one.port === port && one.protocol === protocol);
  if (!service || !servicePort || service.metadata.deletionTimestamp) return undefined;
  const endpoints = readyEndpoints(name, slices).flatMap(({ ip, nodeName, ports }) => {
    const node = nodes.find((one) => one.metadata.name === nodeName || internalIps(one).includes(ip));
    const target = ports.find((one) => (one.name ?? '') === (servicePort.name ?? ''));
    return target && (!node || isReady(node)) ? [{ address: `${ip}:${target.port}`, node: node?.metadata.name }] : [];
  });
  if (endpoints.length === 0) return undefined;
  return { step, address: `${service.spec.clusterIP}:${port}`, endpoints: endpoints.slice(0, endpointsMax) };
}
