import type { Node, NodeStatus } from '@orrery/api/objects';
import { importTimeOf } from '@orrery/api/simulation';
import type { Milliseconds } from '@orrery/runtime';

/** What a simulated kubelet keeps of an imported Node, instead of reporting its own. */
export interface ImportedShape extends Pick<NodeStatus, 'capacity' | 'allocatable' | 'nodeInfo'> {
  /** Containers that started before it ran in the original cluster. */
  readonly importedAt: Milliseconds;
  /** Those that a kubelet sets. It may not set most others. */
  readonly labels: Readonly<Record<string, string>>;
}

const kubeletLabel = /^(beta\.)?kubernetes\.io\/(hostname|arch|os)$/;

export function importedShapeOf(node: Node | undefined): ImportedShape | undefined {
  const importedAt = importTimeOf(node);
  if (node === undefined || importedAt === undefined) return undefined;
  const { capacity, allocatable, nodeInfo } = node.status;
  const labels = Object.entries(node.metadata.labels ?? {}).filter(([name]) => kubeletLabel.test(name));
  return {
    importedAt,
    labels: Object.fromEntries(labels),
    capacity,
    allocatable,
    nodeInfo: nodeInfo?.kubeletVersion ? nodeInfo : undefined,
  };
}
