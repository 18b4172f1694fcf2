import { resolve } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import { askAdmin, isRunning } from '../../channels/admin/admin-socket.driver.ts';
import { findElsewhere } from '../../channels/hosts/host-survey.ts';
import type { Call } from '../../command-line/command.ts';
import { timeoutOf } from '../../command-line/option-values.ts';
import { type Cluster, chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import { buildText, ownBuild } from '../../host/own-build.ts';
import { ownInstallation, type Replacement } from '../../launcher/instance-builds.ts';
import type { SharedSpec } from '../../launcher/servers/shared-spec.ts';
import { UpgradeError } from '../../launcher/take-over/take-over.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { upgradableRelease, upgrade } from './upgrade-command.driver.ts';
import type { upgradeFlags } from './upgrade-flags.ts';
import { guardQuorum, reportOtherBuilds, requireEqualServers, upgradeOtherHosts } from './upgrade-hosts.ts';
import { upgradeKubernetes } from './upgrade-kubernetes.driver.ts';

/** The instance is down meanwhile, so it does not get the whole of an upgrade's time. */
const startTimeoutMaxMs = 120_000;
/** `orrery upgrade`. */
export async function runUpgrade({ values, operands, terminal }: Call<typeof upgradeFlags>): Promise<void> {
  const [cluster, timeoutMs] = [chosenCluster(values, operands[0]), timeoutOf(values)];
  const { instance, 'kubernetes-version': version, 'all-hosts': isForAll, config } = values;
  if (config !== undefined && (instance ?? version) !== undefined)
    throw new UsageError('--config excludes --instance and --kubernetes-version');
  // Before anything is written.
  if (await isRunning(cluster.adminSocket)) await upgradableRelease(cluster, timeoutMs);
  if (instance !== undefined) {
    if (isForAll || version !== undefined)
      throw new UsageError('--instance excludes --all-hosts and --kubernetes-version');
    return upgradeInstance(cluster, instance, timeoutMs, terminal);
  }
  if (
    isForAll &&
    config === undefined &&
    (!(await isRunning(cluster.adminSocket)) || readRecord(cluster.root).resolved?.joined)
  )
    throw new UsageError('run orrery upgrade --all-hosts on a running server');
  let shared: SharedSpec | undefined;
  if (config !== undefined) {
    if (isForAll) await requireEqualServers(cluster);
    shared = await (await import('./change-spec.driver.ts')).changeSpec(cluster, resolve(config), timeoutMs, terminal);
  } else if (version === undefined) await upgrade(cluster, timeoutMs, terminal);
  else await upgradeKubernetes(cluster, version, timeoutMs, terminal);
  if (isForAll) await upgradeOtherHosts(cluster, { version, shared }, timeoutMs, terminal);
  if (await isRunning(cluster.adminSocket)) await reportOtherBuilds(cluster, terminal);
}

/** `orrery upgrade --instance`: has one instance of this host run this build. */
async function upgradeInstance(
  cluster: Cluster,
  instance: string,
  timeoutMs: number,
  terminal: Terminal,
): Promise<void> {
  const { root, adminSocket } = cluster;
  const other = await findElsewhere(cluster, instance);
  if (other)
    throw new UpgradeError(
      `${instance} is not on this host; install the build on ${other.host.node}, and run this command there`,
    );
  if (/^storage-\d+$/.test(instance)) await guardQuorum(root, terminal);
  const replacement: Replacement = { ...ownInstallation, instance, timeoutMs: Math.min(timeoutMs, startTimeoutMaxMs) };
  await askAdmin(adminSocket, ['replace', replacement], replacement.timeoutMs + startTimeoutMaxMs);
  terminal.result(
    { data: root, instance, build: ownBuild },
    `${instance} runs ${buildText(ownBuild)} until this host is upgraded or restarted`,
  );
}
