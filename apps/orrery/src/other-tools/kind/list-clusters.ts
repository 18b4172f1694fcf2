import type { KindCall } from './kind-call.ts';
import { kindClusters, problemOf } from './kind-clusters.driver.ts';

/** As for kind, a stopped cluster still exists. A Makefile then skips its creation, hence the warning. */
export async function getClusters({ terminal }: KindCall): Promise<void> {
  const clusters = kindClusters();
  if (clusters.length === 0) terminal.note('No kind clusters found.');
  for (const cluster of clusters) {
    terminal.print(cluster.name);
    const problem = await problemOf(cluster, terminal);
    if (problem !== undefined) terminal.warn(problem);
  }
}

export function getNodes({ name, flags: { 'all-clusters': isOfAll }, terminal }: KindCall): void {
  const nodes = kindClusters().flatMap((cluster) => (isOfAll || cluster.name === name ? cluster.nodes : []));
  if (nodes.length > 0) terminal.print(nodes.join('\n'));
  else terminal.note(isOfAll ? 'No kind nodes for any cluster.' : `No kind nodes found for cluster "${name}".`);
}
