import { basename, join } from 'node:path';
import { endWithParent } from '@orrery/cluster/basics';
import { askAdmin, followAdmin, isRunning } from '../../apps/orrery/src/channels/admin/admin-socket.driver.ts';
import { AdminError, UnknownVerbError } from '../../apps/orrery/src/channels/admin/verb-requests.ts';
import { type Cluster, chosenCluster } from '../../apps/orrery/src/data-directory/known-clusters.driver.ts';
import { lastOptions, readRecord } from '../../apps/orrery/src/data-directory/record-file.driver.ts';
import type { OpenedSession, ServedBuild } from '../../apps/orrery/src/launcher/serve-sessions.ts';
import { systemTerminal } from '../../apps/orrery/src/terminal/system-terminal.driver.ts';
import { followLog } from './follow-log.ts';
import { watchService } from './watch-service.ts';

interface ClusterChoice {
  readonly name?: string;
  readonly data?: string;
}

const terminal = systemTerminal(false);

/** Has the cluster's launcher run each new bundle of the service, until this process is told to stop or the cluster stops. */
export async function runInCluster(project: string, choice: ClusterChoice): Promise<void> {
  const service = basename(project);
  const cluster = chosenCluster(choice);
  const { adminSocket, root } = cluster;
  await checkCluster(cluster, choice);
  const session = followAdmin(adminSocket, ['serve', service]);
  const { instances, directory } = (await session.next().catch(explainRejection)).value as OpenedSession;
  const interrupted = untilInterrupted();
  await followLog(adminSocket, instances, terminal);
  report(`building ${service} for ${instances.join(', ')}`);
  const stopWatching = await watchService(project, join(root, directory), {
    onBundle: (program) => roll(cluster, { service, node: process.execPath, program }),
    onFailure: (reason) => report(`${reason}; ${service} keeps running as it is until the next edit`),
  });
  const isClusterRunning = await Promise.race([interrupted.then(() => true), session.next().then(() => false)]);
  await stopWatching();
  if (!isClusterRunning) throw new Error('the cluster has stopped, or was upgraded');
  await askAdmin(adminSocket, ['serve-end', service]);
  report(`${service} runs the cluster's own build again`);
}

/** Throws an error that says how to get a suitable cluster. */
async function checkCluster(cluster: Cluster, { name, data }: ClusterChoice): Promise<void> {
  const selector = name ? ` ${name}` : data ? ` --data ${data}` : '';
  const up = `orrery up${selector} --processes`;
  if (readRecord(cluster.root).docker)
    throw new Error(
      'a cluster of --driver docker cannot read this checkout; start another with --driver native --processes',
    );
  if (!(await isRunning(cluster.adminSocket)))
    throw new Error(
      `no cluster is running in ${cluster.root}; start one with "${up}", or select another with --name CLUSTER or --data DIR`,
    );
  if (lastOptions(cluster)?.processes !== true)
    throw new Error(`this cluster runs all services in one process; run "orrery down${selector}", then "${up}"`);
}

function explainRejection(error: unknown): never {
  if (error instanceof UnknownVerbError)
    throw new Error('this cluster runs an older build; run "npm run build", then "orrery upgrade"');
  throw error;
}

/** Resolves with whether every instance runs the build. */
async function roll({ adminSocket }: Cluster, build: ServedBuild): Promise<boolean> {
  try {
    if ((await askAdmin(adminSocket, ['serve-build', build])) === 'superseded') return false;
    report(`${build.service} runs from the sources; watching for edits`);
    return true;
  } catch (error) {
    // Any other error means that the cluster has stopped, which ends the session.
    if (error instanceof AdminError) report(`${error.message}; watching for edits`);
    return false;
  }
}

function untilInterrupted(): Promise<void> {
  // A killed Nx sends no signal.
  endWithParent();
  return new Promise((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => resolve());
  });
}

function report(text: string): void {
  terminal.print(terminal.paint('green', `serve: ${text}`));
}
