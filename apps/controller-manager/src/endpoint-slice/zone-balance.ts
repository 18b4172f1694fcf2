import { isReady, type Node, Quantity, type Service } from '@orrery/api/objects';
import type { ServiceEndpoint } from './service-endpoint.ts';

/** An endpoint may get this multiple of an even share of the traffic. */
const loadMax = 1.2;
const controlPlaneLabels = ['node-role.kubernetes.io/control-plane', 'node-role.kubernetes.io/master'];

/** Whether the service asks for topology aware routing, which goes before its `trafficDistribution`. */
export function balancesZones({ metadata: { annotations = {} } }: Service): boolean {
  const mode =
    annotations['service.kubernetes.io/topology-aware-hints'] ?? annotations['service.kubernetes.io/topology-mode'];
  return mode === 'Auto' || mode === 'auto';
}

/**
 * Hints the ready endpoints of one IP family for zones, in proportion to the zones' processors; as many as possible serve their own zone. There are no
 * hints where a zone is unknown or an endpoint would be overloaded.
 */
export function withZoneHints(endpoints: readonly ServiceEndpoint[], nodes: readonly Node[]): ServiceEndpoint[] {
  const plain = endpoints.map(
    ({ endpoint: { hints: _, ...endpoint }, ports }): ServiceEndpoint => ({ endpoint, ports }),
  );
  // Sorted, so that each run lends the same endpoints.
  const ready = plain
    .map(({ endpoint }) => endpoint)
    .filter(({ conditions }) => conditions?.ready)
    .sort((a, b) => (`${a.addresses}` < `${b.addresses}` ? -1 : 1));
  const needs = new Map(zoneShares(nodes).map(([zone, share]) => [zone, Math.ceil((share * ready.length) / loadMax)]));
  if (needs.size < 2 || sum(needs.values()) > ready.length || ready.some(({ zone }) => !zone)) return plain;

  const byZone = Map.groupBy(ready, ({ zone }) => zone ?? '');
  const spare = [...byZone].flatMap(([zone, own]) => own.slice(needs.get(zone) ?? 0));
  const lacking = [...needs].flatMap(([zone, need]) =>
    Array.from({ length: need - (byZone.get(zone)?.length ?? 0) }, () => zone),
  );
  const lent = new Map(spare.map((endpoint, index) => [endpoint, lacking[index]]));
  for (const endpoint of ready) endpoint.hints = { forZones: [{ name: lent.get(endpoint) ?? endpoint.zone ?? '' }] };
  return plain;
}

/** Each zone's share of the processors of ready workers; none where a worker does not tell both. */
function zoneShares(nodes: readonly Node[]): [string, number][] {
  const processors = new Map<string, number>();
  for (const {
    metadata: { labels = {} },
    status,
  } of nodes) {
    if (!isReady({ status }) || controlPlaneLabels.some((label) => label in labels)) continue;
    const [zone, count] = [
      labels['topology.kubernetes.io/zone'],
      Quantity.parse(status.allocatable?.cpu ?? '0').milliValue(),
    ];
    if (!zone || !count) return [];
    processors.set(zone, (processors.get(zone) ?? 0) + count);
  }
  return [...processors].sort().map(([zone, count]) => [zone, count / sum(processors.values())]);
}

function sum(numbers: Iterable<number>): number {
  return [...numbers].reduce((total, number) => total + number, 0);
}
