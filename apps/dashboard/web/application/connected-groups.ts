import type { PlacedNode } from '../../src/objects/relations/graph-layout.ts';

/** Nodes that edges connect, with the rows and columns that they occupy, in ascending order. */
export interface ConnectedGroup {
  readonly members: readonly PlacedNode[];
  readonly rows: readonly number[];
  readonly columns: readonly number[];
}

/** Splits a namespace into parts that can be drawn side by side. The parts keep the order of their first nodes. */
export function connectedGroups(nodes: readonly PlacedNode[]): ConnectedGroup[] {
  const parents = nodes.map((_, index) => index);
  const rootOf = (index: number): number => {
    const parent = parents[index] ?? index;
    return parent === index ? index : rootOf(parent);
  };
  for (const [from, { targets }] of nodes.entries()) for (const to of targets) parents[rootOf(to)] = rootOf(from);
  return Array.from(Map.groupBy(nodes, (_, index) => rootOf(index)).values(), (members) => ({
    members,
    rows: ascending(members.map(({ row }) => row)),
    columns: ascending(members.map(({ column }) => column)),
  }));
}

function ascending(values: readonly number[]): number[] {
  return [...new Set(values)].sort((one, other) => one - other);
}
