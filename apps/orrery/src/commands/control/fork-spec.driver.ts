import { type ClusterSpec, fitToMode } from '@orrery/cluster/basics';
import { selfContained } from '@orrery/cluster/user-files';
import type { StoredOptions } from '../../data-directory/cluster-record.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { lastSpec } from '../../data-directory/stored-spec.driver.ts';

/** What a fork keeps of its original's specification, and what it drops. Throws `UsageError` if a file that it keeps cannot be read. */
export async function forkSpec(
  source: Cluster,
  options: StoredOptions,
  {
    real,
    sameConfig,
    hasOwnPorts,
  }: { readonly real: boolean; readonly sameConfig: boolean; readonly hasOwnPorts: boolean },
): Promise<{ spec: ClusterSpec; warnings: readonly string[] }> {
  const original = (await lastSpec(source, options)).spec;
  const { spec, warnings } = fitToMode(
    real ? 'realFork' : 'fork',
    hasOwnPorts ? { ...original, publish: undefined } : original,
    { sameConfig },
  );
  const without = spec.without?.filter((name) => !isOnlyInOriginal(name, original, spec));
  return { spec: selfContained({ ...spec, without }, '.'), warnings };
}

/** A replica of `--topology ha`, or an instance of a service that only real containers have. */
function isOnlyInOriginal(instance: string, original: ClusterSpec, fork: ClusterSpec): boolean {
  if (original.topology === 'ha' && /^(scheduler|controller-manager)-\d$/.test(instance)) return true;
  return fork.containers !== 'runc' && /^(kube-proxy|pod-network|dns|metrics-server)-/.test(instance);
}
