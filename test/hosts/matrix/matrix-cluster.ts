import type { HostCluster } from '../harness/host-cluster.ts';
import type { Load } from '../load/load.ts';

/** On four booted hosts: three servers and a worker with `--processes`, and a user's service that keeps emitting and handling events. */
export async function buildMatrixCluster(cluster: HostCluster, load: Load, ...flags: string[]): Promise<void> {
  const { network } = cluster;
  await cluster.up('--processes', load.prepare(), ...flags);
  await cluster.join(network.host(2), 'server');
  await cluster.join(network.host(3), 'server');
  await cluster.join(network.host(4), 'worker', '--processes');
  await cluster.untilHealthy();
  load.startEvents();
  await load.untilSteady();
}
