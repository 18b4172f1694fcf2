import {
  canonicalIp,
  type discoveryV1,
  type Endpoint,
  type Node,
  type Pod,
  podAddress,
  type Service,
  sidecarsOf,
  standardIp,
} from '@orrery/api/objects';
import { isPodReady, isPodTerminal } from '@orrery/controller';

export const zoneLabel = 'topology.kubernetes.io/zone';

/** A pod as an endpoint of a service, with the ports that it serves there. */
export interface ServiceEndpoint {
  readonly endpoint: Endpoint;
  readonly ports: readonly discoveryV1.EndpointPort[];
}

/** The families in which a service has endpoints. */
export function familiesOf({ spec }: Service): readonly [string, ...string[]] {
  const [first = 'IPv4', ...others] = spec.ipFamilies ?? [];
  return [first, ...others];
}

/** The endpoint that `pod` is for `service`; `undefined` where it has no address in the family or has ended. */
export function serviceEndpoint(
  service: Service,
  pod: Pod,
  node: Node | undefined,
  family = familiesOf(service)[0],
): ServiceEndpoint | undefined {
  const ip = podAddress(pod, family);
  if (ip === undefined || isPodTerminal(pod)) return undefined;
  const { name, namespace = '', uid } = pod.metadata;
  const nodeName = pod.spec.nodeName;
  const zone = node?.metadata.labels?.[zoneLabel];
  const serving = isPodReady(pod);
  const terminating = pod.metadata.deletionTimestamp !== undefined;
  const ready = service.spec.publishNotReadyAddresses === true || (serving && !terminating);
  return {
    endpoint: {
      // A pod's status accepts spellings that a slice rejects.
      addresses: [canonicalIp(standardIp(ip))],
      conditions: { ready, serving, terminating },
      ...(isNamedIn(service, pod) && { hostname: pod.spec.hostname }),
      targetRef: { kind: 'Pod', namespace, name, uid },
      ...(nodeName && { nodeName }),
      ...(zone && { zone }),
      ...(ready && hintsFor(service, nodeName, zone)),
    },
    ports: endpointPorts(service, pod),
  };
}

const closeDistributions = ['PreferClose', 'PreferSameZone', 'PreferSameNode'];

/** From where the endpoint is to be reached first, as the service's `trafficDistribution` asks. */
function hintsFor({ spec }: Service, node: string | undefined, zone: string | undefined): Pick<Endpoint, 'hints'> {
  if (!closeDistributions.includes(spec.trafficDistribution ?? '')) return {};
  const isForNode = spec.trafficDistribution === 'PreferSameNode' && node;
  if (!zone && !isForNode) return {};
  return { hints: { ...(zone && { forZones: [{ name: zone }] }), ...(isForNode && { forNodes: [{ name: node }] }) } };
}

/** The pod has a DNS name of its own below the service's. */
export function isNamedIn({ metadata }: Service, { spec }: Pod): boolean {
  return (spec.hostname ?? '') !== '' && spec.subdomain === metadata.name;
}

/** The service's ports as numbers in `pod`; ports whose name no container has are left out. */
export function endpointPorts(service: Service, pod: Pod): discoveryV1.EndpointPort[] {
  return (service.spec.ports ?? []).flatMap(({ name = '', protocol = 'TCP', port, targetPort, appProtocol }) => {
    const number = portNumber(pod, targetPort ?? port, protocol);
    if (number === undefined) return [];
    return [{ name, port: number, protocol, ...(appProtocol && { appProtocol }) }];
  });
}

function portNumber(pod: Pod, target: number | string, protocol: string): number | undefined {
  if (typeof target === 'number') return target;
  return [...pod.spec.containers, ...sidecarsOf(pod.spec)]
    .flatMap(({ ports }) => ports ?? [])
    .find((port) => port.name === target && (port.protocol ?? 'TCP') === protocol)?.containerPort;
}
