import type { ClusterLayout } from '@orrery/cluster/basics';
import { cniFile } from '@orrery/pod-network';
import { FileDisk } from '@orrery/runtime';

/** For nodes in new namespaces: with the configuration of their last start they would be Ready before they have a network. */
export async function removeStaleCniConfig(layout: ClusterLayout, nodes: readonly string[]): Promise<void> {
  for (const node of nodes) await new FileDisk(layout.node(node).cniConfig).remove(cniFile);
}
