import { askAdmin, isRunning, NotRunningError } from '../../channels/admin/admin-socket.driver.ts';
import { isClockPaused } from '../../channels/admin/paused-clock.ts';
import { responseTimeoutMs } from '../../channels/admin/wait-timeout.ts';
import type { Call } from '../../command-line/command.ts';
import { readDockerNote } from '../../data-directory/docker-note.driver.ts';
import {
  type Cluster,
  chosenCluster,
  lastOptions,
  namedClusters,
  temporaryClusters,
} from '../../data-directory/known-clusters.driver.ts';
import { lastStart } from '../../data-directory/last-start.driver.ts';
import { table } from '../../terminal/table.ts';

export async function list({ values, terminal }: Call): Promise<void> {
  const all = [chosenCluster(values), ...namedClusters(), ...temporaryClusters()];
  const distinct = new Map(all.map((cluster) => [cluster.root, cluster]));
  const found = (await Promise.all([...distinct.values()].map(describe))).filter((one) => one !== undefined);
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
  const options = lastOptions(cluster);
  if (options === undefined) return undefined;
  const { name, root: data, kubeconfig, adminSocket } = cluster;
  const state = (await runs(cluster)) ? 'running' : 'stopped';
  const server = lastStart(data)?.joined?.server ?? `https://127.0.0.1:${options.port}`;
  const paused = state === 'running' && (await isClockPaused(adminSocket));
  return { name, state, ...(paused && { paused }), nodes: options.nodes, server, kubeconfig, data };
}

/** The relay of a cluster in Docker listens for a while after its container has stopped. */
async function runs({ root, adminSocket }: Cluster): Promise<boolean> {
  if (!(await isRunning(adminSocket))) return false;
  if (!readDockerNote(root)) return true;
  return askAdmin(adminSocket, '/protocol-version', responseTimeoutMs).then(
    () => true,
    (error: unknown) => !(error instanceof NotRunningError),
  );
}
