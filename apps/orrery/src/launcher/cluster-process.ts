import { clusterLayout, specOfFlags, UsageError, withAbsolutePaths } from '@orrery/cluster/basics';
import { HelperProcesses, rootlessHost } from '@orrery/runtime';
import type { Call } from '../command-line/command.ts';
import type { NextStart } from '../data-directory/cluster-record.ts';
import { makeDataFolder } from '../data-directory/folder-owner.driver.ts';
import { chosenCluster } from '../data-directory/known-clusters.driver.ts';
import { endWithOwner } from '../data-directory/owner.driver.ts';
import { readRecord } from '../data-directory/record-file.driver.ts';
import { resolvedOptions } from '../options/up-options.ts';

/** The umask reaches containers through their root, /etc/hosts, volumes and `exec`. Private files have modes of their own. */
export const containerUmask = 0o022;

/** Makes this process the launcher of a data directory, whose record says what it is to run. Released manifests say that with flags instead. */
export async function runLauncher({ values, given = {} }: Call): Promise<void> {
  const { root } = chosenCluster(values);
  const isTyped = Object.keys(specOfFlags(given)).length > 0;
  const next = isTyped ? { spec: withAbsolutePaths(specOfFlags(values), '.') } : readRecord(root).next;
  if (!next) throw new UsageError(`nothing is to be started in ${root}; orrery up starts a cluster`);
  const { spec, isWorker, owner, takesOver = false }: NextStart = next;
  if (isTyped && (spec.port === 0 || (spec.containers ?? 'auto') === 'auto'))
    throw new UsageError('orrery run needs --containers runc or simulated, and a --port other than 0');
  // The records of processes name the directory's inode.
  makeDataFolder(root);
  const isReal = isWorker || spec.containers === 'runc';
  const rootless = rootlessHost() !== undefined;
  if (owner !== undefined && !rootless) endWithOwner(owner, root);
  if (isReal) process.umask(containerUmask);
  if (isReal && process.getuid?.() !== 0)
    return (await import('./supervise-rootless.driver.ts')).superviseRootless(root, takesOver);
  // Before all else is loaded: this process is forked once, while it is small.
  const helper = isReal && !spec.processes && !spec.topology ? new HelperProcesses() : undefined;
  if (isWorker) return (await import('./run-worker.ts')).runWorker(root, spec, helper);
  const options = { ...resolvedOptions(spec), ...(rootless && { rootless }) };
  await (await import('./run-server.driver.ts')).runServer(root, options, next, helper);
}

/** Never resolves: the process exits on a signal. */
export async function runSimulatedNodes(root: string): Promise<void> {
  (await import('@orrery/cluster')).runSharedProcess(clusterLayout(root));
  return new Promise(() => undefined);
}
