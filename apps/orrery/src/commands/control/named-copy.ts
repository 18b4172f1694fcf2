import { UsageError } from '@orrery/cluster/basics';
import { type Cluster, chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { entriesOf } from '../../host/entries-of.driver.ts';
import { quoted } from '../../terminal/quoted.ts';

/** Throws `UsageError` where a cluster has that name. */
export function newNamedCluster(name: string | undefined): Cluster {
  const target = chosenCluster({ name });
  if (entriesOf(target.root).length === 0) return target;
  throw new UsageError(`a cluster named ${name} exists; orrery down ${name} --remove deletes it`);
}

/** For the terminal. */
export function copyResult(
  { name, root, kubeconfig }: Cluster,
  { port, pid, objects, owner }: { port: number; pid: number | undefined; objects: number; owner: number | undefined },
): { value: object; lines: string[] } {
  return {
    value: { name, server: `https://127.0.0.1:${port}`, port, kubeconfig, data: root, pid, owner },
    lines: [
      `${name} is ready, with ${objects} objects; orrery down ${name} --remove deletes it`,
      `  export KUBECONFIG=${quoted(kubeconfig)}`,
      ...(owner === undefined ? [] : [`It stops when process ${owner} exits.`]),
    ],
  };
}
