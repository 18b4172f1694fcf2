import { isReady, type Node } from '@orrery/api/objects';
import type { Milliseconds } from '@orrery/runtime';

/** The defaults of upstream's `--node-eviction-rate`, `--secondary-node-eviction-rate`, `--unhealthy-zone-threshold` and `--large-cluster-size-threshold`. */
export const primaryInterval: Milliseconds = 10_000;
const secondaryInterval: Milliseconds = 100_000;
const unhealthyShareMin = 0.55;
const smallZoneSizeMax = 50;
/** Fewer failed nodes never make a zone unhealthy. */
const unhealthyCountMin = 3;

/** As upstream writes region and zone into one label. */
export function zoneOf({ metadata: { labels = {} } }: Node): string {
  const [region, zone] = ['region', 'zone'].map(
    (name) => labels[`failure-domain.beta.kubernetes.io/${name}`] ?? labels[`topology.kubernetes.io/${name}`] ?? '',
  );
  return region === '' && zone === '' ? '' : `${region}:\0:${zone}`;
}

export function countsForZoneHealth({ metadata }: Node): boolean {
  return metadata.labels?.['node.kubernetes.io/exclude-disruption'] === undefined;
}

/** No node is ready: more likely the control plane is cut off, and evicted pods would have nowhere to go. */
export function isFullOutage(nodes: readonly Node[]): boolean {
  const counted = nodes.filter(countsForZoneHealth);
  return counted.length > 0 && !counted.some(isReady);
}

/** The time between two nodes of a zone getting a NoExecute taint; infinite where none does. */
export function evictionInterval(zone: readonly Node[]): Milliseconds {
  const counted = zone.filter(countsForZoneHealth);
  const failed = counted.filter((node) => !isReady(node)).length;
  const isLost = failed === counted.length;
  if (isLost || failed < unhealthyCountMin || failed / counted.length < unhealthyShareMin) return primaryInterval;
  return counted.length > smallZoneSizeMax ? secondaryInterval : Number.POSITIVE_INFINITY;
}
