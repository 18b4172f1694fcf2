import { isWithinSkew, PROTOCOL_VERSION, VersionSkewError } from '@orrery/bus';
import { flagsOfSpec, flagWords, ProcessRecords, processFacts } from '@orrery/cluster/basics';
import { withoutAbsentApis } from '@orrery/cluster/runtime-config';
import { FileDisk, keepsEarlier } from '@orrery/runtime';
import { AdminError, askAdmin, isRunning } from '../../channels/admin/admin-socket.driver.ts';
import { responseTimeoutMs } from '../../channels/admin/wait-timeout.ts';
import { claimDataFolder, markedVersion } from '../../data-directory/data-folder.ts';
import { FolderLock } from '../../data-directory/folder-lock.driver.ts';
import { explainingDenial } from '../../data-directory/folder-owner.driver.ts';
import { fullDiskIn } from '../../data-directory/free-space.driver.ts';
import { type Cluster, lastOptions } from '../../data-directory/known-clusters.driver.ts';
import { lastStart } from '../../data-directory/last-start.driver.ts';
import { launcherFolder } from '../../data-directory/launcher-folder.driver.ts';
import { readStartNote } from '../../data-directory/start-note.driver.ts';
import { launchCommand, StartError } from '../../drivers/native/launch.driver.ts';
import { withoutFixedPorts } from '../../host/api-port.driver.ts';
import { type Build, buildText, ownBuild } from '../../host/own-build.ts';
import type { RunOptions } from '../../launcher/run-cluster.driver.ts';
import { UpgradeError } from '../../launcher/take-over/take-over.ts';
import { nodeFlags } from '../../options/join-flags.ts';
import { argumentsOf } from '../../options/up-options.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { guardQuorum } from './quorum-guard.ts';

/** Has this version run the cluster that another one runs, with the same options. Containers run on. Throws `UpgradeError` and `VersionSkewError`. */
export async function upgrade(cluster: Cluster, timeoutMs: number, terminal: Terminal): Promise<void> {
  const { seconds, ...result } = await relaunch(cluster, {}, timeoutMs, terminal);
  const { from, to } = result.builds;
  const step = keepsEarlier('printsNoCommit')
    ? `protocol version ${result.from} to ${result.to}`
    : `${buildText(from)} to ${buildText(to)}`;
  terminal.result(result, `upgraded from ${step} in ${seconds} s`);
}

/** Replaces the launcher of a running cluster, and then its services. */
export async function relaunch(cluster: Cluster, changes: Partial<RunOptions>, timeoutMs: number, terminal: Terminal) {
  const { root } = cluster;
  const options = lastOptions(cluster) as RunOptions | undefined;
  if (options === undefined || !(await isRunning(cluster.adminSocket))) {
    throw new UpgradeError(`no cluster runs from ${root}; orrery up starts a stopped one in this version`);
  }
  if (readStartNote(root).ephemeral) throw new UpgradeError('an ephemeral cluster is not upgraded; start a new one');
  const from = await versionOf(cluster, Math.min(responseTimeoutMs, timeoutMs));
  if (!isWithinSkew(String(from))) throw new VersionSkewError(`the cluster in ${root}`, String(from));
  if (from > PROTOCOL_VERSION) {
    throw new UpgradeError(`the cluster in ${root} runs a later release than this one; there is no downgrade`);
  }
  const builds = { from: await buildOf(cluster, Math.min(responseTimeoutMs, timeoutMs)), to: ownBuild };
  const disk = new FileDisk(root);
  await claimDataFolder(disk, root);
  const records = ProcessRecords.of(root);
  await records.checkPermission().catch(explainingDenial(root));
  const launcher = records.processOf('launcher');
  if (launcher === undefined)
    throw new UpgradeError(`the cluster was not started from ${root} on this host; run orrery down and orrery up`);
  checkRoom(root);
  await guardQuorum(root, terminal);
  const lock = await FolderLock.acquire(root, 'command', [launcher]);
  process.chdir(await launcherFolder(root));

  const begun = performance.now();
  const isJoined = lastStart(root)?.joined !== undefined;
  // Earlier releases did not store a worker's address.
  const nodeIps = options.nodeIps ?? / --node-ip=(\S+)/.exec(processFacts(launcher)?.command ?? '')?.[1]?.split(',');
  // A worker's services stop with its launcher.
  if (isJoined) await records.end('launcher', 'SIGTERM');
  // An interrupted upgrade may have stored its version and nothing else.
  const kubernetesVersion = (await markedVersion(disk)) ?? options.kubernetesVersion;
  const args = isJoined
    ? ['run-node', ...flagWords(flagsOfSpec({ ...options, nodeIps })).filter(isNodeFlag)]
    : takeOverArguments({ ...options, kubernetesVersion, ...changes }, launcher);
  const pid = await launchCommand(cluster, args, { timeoutMs, awaited: 'the upgrade, which goes on' }, terminal)
    .catch((cause: unknown) => {
      if (!(cause instanceof StartError)) throw cause;
      const state = records.processOf('launcher')
        ? 'the old launcher was not replaced; repeat orrery upgrade'
        : `the cluster is stopped; orrery ${isJoined ? 'join' : 'up'} completes the upgrade`;
      throw new StartError(`${cause.message}\n${state}`, { cause });
    })
    .finally(() => lock.release());
  const seconds = ((performance.now() - begun) / 1000).toFixed(1);
  return { data: root, pid, from, to: PROTOCOL_VERSION, builds, seconds };
}

function isNodeFlag(word: string): boolean {
  return Object.keys(nodeFlags).some((flag) => word.split('=')[0] === `--${flag}`);
}

/** A cluster survives a full disk, but cannot start on one. Throws `UpgradeError`. */
export function checkRoom(root: string): void {
  const problem = fullDiskIn(root);
  if (problem) throw new UpgradeError(`nothing was upgraded: ${problem}`);
}

function takeOverArguments(options: RunOptions, launcher: number): string[] {
  // The only trace of `--port 0` in options that were stored without a dashboard port.
  const ports = options.controllerManagerPort === 0 && options.schedulerPort === 0 && withoutFixedPorts;
  const owner = /(?<= )--owner=\d+(?= --data )/.exec(processFacts(launcher)?.command ?? '') ?? [];
  return ['run', ...argumentsOf(withoutAbsentApis({ ...ports, ...options })), '--take-over', ...owner];
}

async function versionOf({ adminSocket }: Cluster, timeoutMs: number): Promise<number> {
  try {
    return await askAdmin<number>(adminSocket, '/protocol-version', timeoutMs);
  } catch (error) {
    // Release 1 does not know the question.
    if (error instanceof AdminError) return 1;
    throw error;
  }
}

async function buildOf({ adminSocket }: Cluster, timeoutMs: number): Promise<Build> {
  try {
    return await askAdmin<Build>(adminSocket, '/build', timeoutMs);
  } catch (error) {
    // All releases without this route have the same version.
    if (error instanceof AdminError) return { version: '0.1.0', commit: 'unknown' };
    throw error;
  }
}
