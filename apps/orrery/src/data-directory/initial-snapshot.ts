import { nodeNames, UsageError } from '@orrery/cluster/basics';
import type { Disk } from '@orrery/runtime';
import type { ResolvedOptions } from '../options/up-options.ts';

/** In a new data directory: what the cluster begins with. The launcher removes it once it is loaded. */
export const initialSnapshotFile = 'initial.snapshot';

/** In the data directory of an imported cluster: the names of the nodes that have a kubelet, one a line. */
export const importedNodesFile = 'imported-nodes.txt';

/** The user's mirrors and credentials of registries. */
export const runtimeOptionsFile = 'container-runtime.json';

/**
 * The nodes of a data directory. An imported cluster keeps its own whatever the options say, and runs none of the add-ons that would rewrite its
 * objects. Throws `UsageError`.
 */
export async function withNodes<T extends ResolvedOptions>(
  disk: Disk,
  options: T,
): Promise<{ options: T; nodes: string[] }> {
  const bytes = await disk.readFile(importedNodesFile);
  if (bytes === undefined) return { options, nodes: nodeNames(options.nodes, options.nodeNames) };
  if (options.containers !== 'simulated') throw new UsageError('an imported cluster runs only simulated pods');
  const nodes = Buffer.from(bytes).toString().split('\n').filter(Boolean);
  const without = [...new Set([...(options.without ?? []), 'ingress-controller'])];
  const fixed = { imported: true, nodes: nodes.length, volumeProvisioner: false, cloudProvider: 'none', without };
  return { options: { ...options, ...fixed }, nodes };
}
