import type { HardwarePolicy } from '../configuration/hardware-policy.ts';
import { type Lot, type Stock, totalOf } from './stock.ts';

/** Amounts by resource. */
export type Demand = ReadonlyMap<string, number>;

/** Every set of NUMA nodes is tried; those beyond this number are used only where no set is enough. */
const numaNodesMax = 8;

/**
 * The fewest NUMA nodes whose free lots meet the demand; empty: any will do. Undefined where the policy refuses: `restricted` wants each resource on as
 * few nodes as an empty machine would allow, `single-numa-node` all on one.
 */
export function alignedNodes(
  demand: Demand,
  free: Stock,
  whole: Stock,
  policy: HardwarePolicy['alignment'],
): number[] | undefined {
  const nodesOf = (resource: string) => (whole.get(resource) ?? []).flatMap(({ numaNodes }) => numaNodes);
  const placed = [...demand].filter(([resource]) => nodesOf(resource).length > 0);
  if (placed.length === 0) return [];
  const sets = subsets(
    [...new Set(placed.flatMap(([resource]) => nodesOf(resource)))].sort((a, b) => a - b).slice(0, numaNodesMax),
  );
  const narrowest = (stock: Stock, wanted: typeof placed) =>
    sets.find((nodes) =>
      wanted.every(
        ([resource, amount]) => totalOf((stock.get(resource) ?? []).filter((lot) => isOn(lot, nodes))) >= amount,
      ),
    );
  const best = narrowest(free, placed);
  if (policy === 'single-numa-node') return best?.length === 1 ? best : undefined;
  if (policy === 'restricted')
    return placed.every((one) => narrowest(whole, [one])?.length === best?.length) ? best : undefined;
  return best ?? [];
}

export function isOn({ numaNodes }: Lot, nodes: readonly number[]): boolean {
  return nodes.length === 0 || numaNodes.length === 0 || numaNodes.some((node) => nodes.includes(node));
}

/** The smallest first, without the empty one. */
function subsets(nodes: readonly number[]): number[][] {
  const sets = Array.from({ length: 2 ** nodes.length - 1 }, (_, at) =>
    nodes.filter((_node, bit) => (at + 1) & (1 << bit)),
  );
  return sets.sort((a, b) => a.length - b.length);
}
