import { chosenVersion, featureGateWarnings } from '@orrery/api/basics';
import { qualifiedResource } from '@orrery/api/objects';
import { type ApiOptions, servedTable, withoutAbsentApis } from '@orrery/cluster/runtime-config';
import { FileDisk } from '@orrery/runtime';
import { isRunning } from '../../channels/admin/admin-socket.driver.ts';
import { checkUnlocked } from '../../data-directory/folder-lock.driver.ts';
import { explainingDenial } from '../../data-directory/folder-owner.driver.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions, readRecord, updateRecord } from '../../data-directory/record-file.driver.ts';
import { checkFormat, marking, storedRelease, withStoredRelease } from '../../data-directory/stored-spec.driver.ts';
import { UpgradeError } from '../../launcher/take-over/take-over.ts';
import { announceUpgrade } from '../../launcher/upgrade-entry.ts';
import { releaseOptions } from '../../options/up-options.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { checkRoom, relaunch } from './upgrade-command.driver.ts';

/** Moves a running or stopped cluster to a later Kubernetes version. All versions store objects alike, so none is rewritten, and one write of the record commits the upgrade. */
export async function upgradeKubernetes(
  cluster: Cluster,
  version: string,
  timeoutMs: number,
  terminal: Terminal,
): Promise<void> {
  const { root } = cluster;
  const asked = releaseOptions({ 'kubernetes-version': version });
  if (readRecord(root).resolved?.joined)
    throw new UpgradeError('a joined node has the version of its cluster: upgrade that, then run orrery upgrade here');
  const disk = new FileDisk(root);
  const stored = storedRelease(root);
  if (stored === undefined) throw new UpgradeError(`there is no cluster in ${root}; orrery list shows the clusters`);
  checkFormat(root);
  const [from, to] = [chosenVersion(stored), chosenVersion(withStoredRelease(asked, root, true))];
  const { options, warnings } = releaseUpgrade(lastOptions(cluster) ?? stored, to);
  for (const warning of warnings) terminal.warn(warning);
  const result = { data: root, kubernetesVersion: { from, to } };
  const text = `upgraded from Kubernetes ${from} to ${to}`;
  checkRoom(root);
  await announceUpgrade(disk, from).catch(explainingDenial(root));
  if (await isRunning(cluster.adminSocket)) {
    const { seconds, ...launched } = await relaunch(cluster, options, timeoutMs, terminal);
    return terminal.result({ ...launched, ...result }, `${text} in ${seconds} s`);
  }
  checkUnlocked(root);
  await updateRecord(root, marking(to, readRecord(root))).catch(explainingDenial(root));
  terminal.result(result, `${text}; orrery up starts the cluster`);
}

/** The options of a cluster at a later Kubernetes version, and what it loses there. */
function releaseUpgrade(before: ApiOptions, kubernetesVersion: string): { options: ApiOptions; warnings: string[] } {
  const options = withoutAbsentApis({ ...before, kubernetesVersion });
  const removed = before.runtimeConfig?.filter((setting) => !options.runtimeConfig?.includes(setting)) ?? [];
  const kept = servedResources(options);
  const lost = [...servedResources(before)].filter((resource) => !kept.has(resource));
  const warnings = [
    ...removed.map(
      (setting) => `--runtime-config ${setting} no longer applies: Kubernetes ${kubernetesVersion} lacks that API`,
    ),
    ...lost.map((resource) => `${resource} are no longer served; their objects stay in storage`),
    ...featureGateWarnings(options),
  ];
  return { options, warnings };
}

function servedResources(options: ApiOptions): Set<string> {
  return new Set(servedTable(options).all().map(qualifiedResource));
}
