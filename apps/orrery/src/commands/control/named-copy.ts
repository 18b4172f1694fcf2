import { UsageError } from '@orrery/cluster/basics';
import { type Cluster, chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions } from '../../data-directory/record-file.driver.ts';
import { vacate } from '../../drivers/create-cluster.driver.ts';
import { quoted } from '../../terminal/quoted.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** Throws `UsageError` where a cluster has that name. */
export async function newNamedCluster(name: string | undefined, way: string, terminal: Terminal): Promise<Cluster> {
  const target = chosenCluster({ name });
  if ((await vacate(target.root, way, terminal)).length === 0) return target;
  throw new UsageError(`a cluster named ${name} exists; orrery down ${name} --remove deletes it`);
}

/** For the terminal. */
export function copyResult(
  cluster: Cluster,
  { pid, objects, owner }: { pid: number | undefined; objects: number | undefined; owner: number | undefined },
): { value: object; lines: string[] } {
  const { name, root, kubeconfig } = cluster;
  const port = lastOptions(cluster)?.port;
  return {
    value: { name, server: `https://127.0.0.1:${port}`, port, kubeconfig, data: root, pid, owner },
    lines: [
      `${name} is ready${objects === undefined ? '' : `, with ${objects} objects`}; orrery down ${name} --remove deletes it`,
      `  export KUBECONFIG=${quoted(kubeconfig)}`,
      ...(owner === undefined ? [] : [`It stops when process ${owner} exits.`]),
    ],
  };
}
