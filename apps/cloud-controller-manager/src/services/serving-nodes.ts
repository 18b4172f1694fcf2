import type { EndpointSlice, Node, Service } from '@orrery/api/objects';
import { isConditionTrue } from '@orrery/controller';

const excludedLabel = 'node.kubernetes.io/exclude-from-external-load-balancers';

/** Names of the nodes that can take a service's traffic from outside, sorted. `slices` are the service's. */
export function servingNodes({ spec }: Service, slices: readonly EndpointSlice[], nodes: readonly Node[]): string[] {
  const usable = nodes
    .filter(isUsable)
    .map(({ metadata }) => metadata.name)
    .sort();
  if (spec.externalTrafficPolicy !== 'Local') return usable;
  const endpoints = slices.flatMap((slice) => slice.endpoints ?? []);
  for (const condition of ['ready', 'serving'] as const) {
    const hosts = new Set(
      endpoints.filter(({ conditions }) => conditions?.[condition] !== false).map(({ nodeName }) => nodeName),
    );
    if (usable.some((node) => hosts.has(node))) return usable.filter((node) => hosts.has(node));
  }
  // Without endpoints, any node refuses the connection.
  return usable;
}

function isUsable({ metadata, status }: Node): boolean {
  return isConditionTrue(status.conditions, 'Ready') && metadata.labels?.[excludedLabel] === undefined;
}
