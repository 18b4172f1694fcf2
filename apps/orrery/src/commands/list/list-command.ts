import { errorMessage } from '@orrery/runtime';
import { askAdmin, isRunning, NotRunningError } from '../../channels/admin/admin-socket.driver.ts';
import { isClockPaused, responseTimeoutMs } from '../../channels/admin/wait-timeout.ts';
import type { Call } from '../../command-line/command.ts';
import type { DockerNote } from '../../data-directory/cluster-record.ts';
import { ForeignClusterError } from '../../data-directory/folder-owner.driver.ts';
import {
  type Cluster,
  chosenCluster,
  namedClusters,
  temporaryClusters,
} from '../../data-directory/known-clusters.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import { table } from '../../terminal/table.ts';

export async function list({ values, terminal }: Call): Promise<void> {
  const all = [chosenCluster(values), ...namedClusters(), ...temporaryClusters()];
  const distinct = new Map(all.map((cluster) => [cluster.root, cluster]));
  const skip = (error: unknown) => void (error instanceof ForeignClusterError || terminal.warn(errorMessage(error)));
  const found = (await Promise.all([...distinct.values()].map((cluster) => describe(cluster).catch(skip)))).filter(
    (one) => one !== undefined,
  );
  const rows = found.map(({ name = '-', state, paused, nodes, server, data }) => [
    name,
    paused ? `${state}, clock paused` : state,
    String(nodes),
    server,
    data,
  ]);
  const text = table(['NAME', 'STATE', 'NODES', 'SERVER', 'DATA'], rows, terminal.paint, (row) =>
    found[row]?.state === 'running' ? undefined : 'dim',
  );
  terminal.result(found, found.length > 0 ? text : 'no clusters; orrery up NAME starts one');
}

async function describe(cluster: Cluster) {
  const { resolved: options, docker } = readRecord(cluster.root);
  if (options === undefined) return undefined;
  const { name, root: data, kubeconfig, adminSocket } = cluster;
  const state = (await runs(cluster, docker)) ? 'running' : 'stopped';
  const server = options.joined?.server ?? `https://127.0.0.1:${options.port}`;
  const paused = state === 'running' && (await isClockPaused(adminSocket));
  return { name, state, ...(paused && { paused }), nodes: options.nodes, server, kubeconfig, data };
}

/** The relay of a cluster in Docker may have been killed, and listens for a while after its container has stopped. */
async function runs({ adminSocket }: Cluster, docker: DockerNote | undefined): Promise<boolean> {
  if (!docker) return isRunning(adminSocket);
  const isSilent = await askAdmin(adminSocket, ['protocol-version'], responseTimeoutMs).then(
    () => false,
    (error: unknown) => error instanceof NotRunningError,
  );
  if (!isSilent) return true;
  const { containerState } = await import('../../drivers/docker/cluster-container.driver.ts');
  return (await containerState(docker.container).catch(() => undefined))?.Running === true;
}
