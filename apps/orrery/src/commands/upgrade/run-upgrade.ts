import { UsageError } from '@orrery/cluster/basics';
import { isRunning } from '../../channels/admin/admin-socket.driver.ts';
import type { Call } from '../../command-line/command.ts';
import { timeoutOf } from '../../command-line/timeout-flag.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import { upgrade } from './upgrade-command.driver.ts';
import type { upgradeFlags } from './upgrade-flags.ts';
import { reportOtherBuilds, upgradeOtherHosts } from './upgrade-hosts.ts';
import { upgradeInstance } from './upgrade-instance.ts';
import { upgradeKubernetes } from './upgrade-kubernetes.driver.ts';

/** `orrery upgrade`. */
export async function runUpgrade({ values, operands, terminal }: Call<typeof upgradeFlags>): Promise<void> {
  const [cluster, timeoutMs] = [chosenCluster(values, operands[0]), timeoutOf(values)];
  const { instance, 'kubernetes-version': version, 'all-hosts': isForAll } = values;
  if (instance !== undefined) {
    if (isForAll || version !== undefined)
      throw new UsageError('--instance excludes --all-hosts and --kubernetes-version');
    return upgradeInstance(cluster, instance, timeoutMs, terminal);
  }
  if (isForAll && (!(await isRunning(cluster.adminSocket)) || readRecord(cluster.root).resolved?.joined))
    throw new UsageError('run orrery upgrade --all-hosts on a running server');
  if (version === undefined) await upgrade(cluster, timeoutMs, terminal);
  else await upgradeKubernetes(cluster, version, timeoutMs, terminal);
  if (isForAll) await upgradeOtherHosts(cluster, version, timeoutMs, terminal);
  if (await isRunning(cluster.adminSocket)) await reportOtherBuilds(cluster, terminal);
}
