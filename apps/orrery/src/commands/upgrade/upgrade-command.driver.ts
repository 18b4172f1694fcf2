import { isWithinSkew, PROTOCOL_VERSION, VersionSkewError } from '@orrery/bus';
import { flagsOfSpec, ProcessRecords } from '@orrery/cluster/basics';
import { withoutAbsentApis } from '@orrery/cluster/runtime-config';
import { askAdmin, isRunning } from '../../channels/admin/admin-socket.driver.ts';
import { tooOldMessage } from '../../channels/admin/verb-requests.ts';
import { responseTimeoutMs } from '../../channels/admin/wait-timeout.ts';
import type { NextStart } from '../../data-directory/cluster-record.ts';
import { whileLocked } from '../../data-directory/folder-lock.driver.ts';
import { explainingDenial } from '../../data-directory/folder-owner.driver.ts';
import { fullDiskIn } from '../../data-directory/free-space.driver.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import { checkFormat, storedRelease } from '../../data-directory/stored-spec.driver.ts';
import { launch, StartError } from '../../drivers/native/launch.driver.ts';
import { buildText, ownBuild } from '../../host/own-build.ts';
import { UpgradeError } from '../../launcher/take-over/take-over.ts';
import { nodeSpecOf } from '../../options/join-flags.ts';
import { type ResolvedOptions, specOf, type UpOptions } from '../../options/up-options.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { guardQuorum } from './upgrade-hosts.ts';

const upgradableVersionMin = '0.5.0';

/** Has this version run the cluster that another one runs, with the same options. Containers run on. Throws `UpgradeError` and `VersionSkewError`. */
export async function upgrade(cluster: Cluster, timeoutMs: number, terminal: Terminal): Promise<void> {
  const { seconds, ...result } = await relaunch(cluster, {}, timeoutMs, terminal);
  const { from, to } = result.builds;
  terminal.result(result, `upgraded from ${buildText(from)} to ${buildText(to)} in ${seconds} s`);
}

/** Replaces the launcher of a running cluster, and then its services. */
export async function relaunch(cluster: Cluster, changes: Partial<UpOptions>, timeoutMs: number, terminal: Terminal) {
  const { root, adminSocket } = cluster;
  const { resolved: options, lifetime } = readRecord(root);
  if (options === undefined || !(await isRunning(adminSocket))) {
    throw new UpgradeError(`no cluster runs from ${root}; orrery up starts a stopped one in this version`);
  }
  if (lifetime?.ephemeral) throw new UpgradeError('an ephemeral cluster is not upgraded; start a new one');
  const { protocolVersion: from, build } = await upgradableRelease(cluster, timeoutMs);
  checkFormat(root);
  const records = ProcessRecords.of(root);
  await records.checkPermission().catch(explainingDenial(root));
  const launcher = records.processOf('launcher');
  if (launcher === undefined)
    throw new UpgradeError(`the cluster was not started from ${root} on this host; run orrery down and orrery up`);
  checkRoom(root);
  await guardQuorum(root, terminal);

  const begun = performance.now();
  // An interrupted upgrade may have stored its version and nothing else.
  const next = nextStart({ ...options, ...storedRelease(root), ...changes });
  const pid = await whileLocked(root, [launcher], async () => {
    // A worker's services stop with its launcher.
    if (next.isWorker) await records.end('launcher', 'SIGTERM');
    return launch(cluster, next, { timeoutMs, awaited: 'the upgrade, which goes on' }, terminal);
  }).catch((cause: unknown) => {
    if (!(cause instanceof StartError)) throw cause;
    const state = records.processOf('launcher')
      ? 'the old launcher was not replaced; repeat orrery upgrade'
      : `the cluster is stopped; orrery ${next.isWorker ? 'join' : 'up'} completes the upgrade`;
    throw new StartError(`${cause.message}\n${state}`, { cause });
  });
  const seconds = ((performance.now() - begun) / 1000).toFixed(1);
  return { data: root, pid, from, to: PROTOCOL_VERSION, builds: { from: build, to: ownBuild }, seconds };
}

/** What the running launcher is. Throws `UpgradeError` and `VersionSkewError` unless this release can take over from it. */
export async function upgradableRelease({ root, adminSocket }: Cluster, timeoutMs: number) {
  const responseMs = Math.min(responseTimeoutMs, timeoutMs);
  const protocolVersion = await askAdmin(adminSocket, ['protocol-version'], responseMs);
  if (!isWithinSkew(String(protocolVersion)))
    throw new VersionSkewError(`the cluster in ${root}`, String(protocolVersion));
  if (protocolVersion > PROTOCOL_VERSION)
    throw new UpgradeError(`the cluster in ${root} runs a later release than this one; there is no downgrade`);
  const build = await askAdmin(adminSocket, ['build'], responseMs);
  if (build.version.localeCompare(upgradableVersionMin, 'en', { numeric: true }) < 0)
    throw new UpgradeError(tooOldMessage);
  return { protocolVersion, build };
}

/** A cluster survives a full disk, but cannot start on one. Throws `UpgradeError`. */
export function checkRoom(root: string): void {
  const problem = fullDiskIn(root);
  if (problem) throw new UpgradeError(`nothing was upgraded: ${problem}`);
}

function nextStart(options: UpOptions & Pick<ResolvedOptions, 'joined' | 'owner'>): NextStart {
  if (options.joined) return { isWorker: true, spec: nodeSpecOf(flagsOfSpec(options)) };
  return { spec: specOf(withoutAbsentApis(options)), owner: options.owner, takesOver: true };
}
