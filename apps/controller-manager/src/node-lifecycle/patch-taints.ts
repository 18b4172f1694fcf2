import { keyOf, Node, type Taint } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';

/** The list is replaced as a whole, so a node that has changed meanwhile gets a conflict. */
export function patchTaints(api: ApiClient, node: Node, taints: readonly Taint[]): Promise<Node> {
  const { resourceVersion } = node.metadata;
  const body = { metadata: { resourceVersion }, spec: { taints: taints.length > 0 ? taints : null } };
  return api.patch(Node, keyOf(node), { type: 'merge', body });
}
