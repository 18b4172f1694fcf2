import { isWithinSkew, VersionSkewError } from '@orrery/bus';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { responseTimeoutMs } from '../../channels/admin/wait-timeout.ts';
import { findElsewhere } from '../../channels/hosts/find-instance.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { buildText, ownBuild } from '../../host/own-build.ts';
import { ownInstallation, type Replacement } from '../../launcher/instance-builds.ts';
import { UpgradeError } from '../../launcher/take-over/take-over.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { guardQuorum } from './quorum-guard.ts';

/** The instance is down meanwhile, so it does not get the whole of an upgrade's time. */
const startTimeoutMaxMs = 120_000;

/** `orrery upgrade --instance`: has one instance of this host run this build. */
export async function upgradeInstance(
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
  const version = String(await askAdmin(adminSocket, ['protocol-version'], responseTimeoutMs));
  if (!isWithinSkew(version)) throw new VersionSkewError(`the cluster in ${root}`, version);
  if (/^storage-\d+$/.test(instance)) await guardQuorum(root, terminal);
  const replacement: Replacement = { ...ownInstallation, instance, timeoutMs: Math.min(timeoutMs, startTimeoutMaxMs) };
  await askAdmin(adminSocket, ['replace', replacement], replacement.timeoutMs + startTimeoutMaxMs);
  terminal.result(
    { data: root, instance, build: ownBuild },
    `${instance} runs ${buildText(ownBuild)} until this host is upgraded or restarted`,
  );
}
