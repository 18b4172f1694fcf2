import { hash } from 'node:crypto';
import { type EndpointSlice, isReady, type Node, offsetInCidr, parseCidr, type Service } from '@orrery/api/objects';
import { addressesIn } from '@orrery/api/routing';

const excludedLabel = 'node.kubernetes.io/exclude-from-external-load-balancers';
/** Of one address. Each probes those before it. */
const candidatesMax = 8;

/** A Service with a class belongs to another load balancer. */
export function announcedAddresses({ spec, status }: Service, cidr: string): string[] {
  if (spec.type !== 'LoadBalancer' || spec.loadBalancerClass) return [];
  const ips = (status.loadBalancer?.ingress ?? []).map(({ ip = '' }) => ip);
  return addressesIn('IPv4', ips).filter((ip) => offsetInCidr(parseCidr(cidr), ip) !== undefined);
}

export interface Announced {
  readonly ip: string;
  readonly service: Service;
  readonly slices: readonly EndpointSlice[];
}

/**
 * The addresses of the nodes that may announce an address, in the order of their precedence. Every node computes the same list. Ready nodes come first,
 * and among them servers, which run the ingress controller. A hash spreads the addresses, and moves few of them when a node comes or goes.
 */
export function candidates(announced: Announced, nodes: readonly Node[], servers: ReadonlySet<string>): string[] {
  const allowed = nodes.filter(({ metadata }) => metadata.labels?.[excludedLabel] === undefined);
  return withEndpoints(announced, allowed)
    .flatMap(({ status }) => {
      const internal = (status.addresses ?? []).filter(({ type }) => type === 'InternalIP');
      const [address] = addressesIn(
        'IPv4',
        internal.map((one) => one.address),
      );
      if (address === undefined) return [];
      const rank = [
        Number(!isReady({ status })),
        Number(!servers.has(address)),
        hash('sha256', `${announced.ip} ${address}`),
      ];
      return [{ address, rank: rank.join() }];
    })
    .sort((a, b) => (a.rank < b.rank ? -1 : 1))
    .slice(0, candidatesMax)
    .map(({ address }) => address);
}

/** With the policy `Local`, other nodes would drop the traffic. Without endpoints, any node rejects it. */
function withEndpoints({ service, slices }: Announced, nodes: readonly Node[]): readonly Node[] {
  if (service.spec.externalTrafficPolicy !== 'Local') return nodes;
  const endpoints = slices.flatMap((slice) => slice.endpoints ?? []);
  for (const condition of ['ready', 'serving'] as const) {
    const names = new Set(
      endpoints.filter(({ conditions }) => conditions?.[condition] !== false).map(({ nodeName }) => nodeName),
    );
    const serving = nodes.filter(({ metadata }) => names.has(metadata.name));
    if (serving.length > 0) return serving;
  }
  return nodes;
}
