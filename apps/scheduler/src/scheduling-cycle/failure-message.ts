import { accepted, type Rejection, reasonOf } from '../framework/plugin.ts';

/**
 * `0/3 nodes are available: 1 Insufficient cpu, 2 node(s) were unschedulable.`, reasons in alphabetical order as upstream has them. `otherwise` holds for
 * nodes that have no reasons of their own.
 */
export function failureMessage(
  nodeCount: number,
  rejections: Iterable<readonly Rejection[]>,
  otherwise: readonly Rejection[] = accepted,
): string {
  // Most nodes have the very same list of reasons as others.
  const lists = new Map<readonly Rejection[], number>();
  let explained = 0;
  for (const reasons of rejections) {
    lists.set(reasons, (lists.get(reasons) ?? 0) + 1);
    explained += 1;
  }
  if (explained < nodeCount) lists.set(otherwise, (lists.get(otherwise) ?? 0) + nodeCount - explained);
  const counts = new Map<string, number>();
  for (const [list, times] of lists) {
    for (const reason of list.map(reasonOf)) counts.set(reason, (counts.get(reason) ?? 0) + times);
  }
  const reasons = [...counts].map(([reason, times]) => `${times} ${reason}`).sort();
  return `0/${nodeCount} nodes are available:${reasons.length > 0 ? ` ${reasons.join(', ')}.` : ''}`;
}

export const noNodesMessage = 'no nodes available to schedule pods';
