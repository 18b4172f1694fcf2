import type { HostCluster } from '../harness/host-cluster.ts';

const serverCount = 3;

/** Starts three servers on the first hosts, and workers on the rest. */
export async function buildCluster(
  cluster: HostCluster,
  log: (line: string) => void,
  ...flags: string[]
): Promise<void> {
  for (const [index, host] of cluster.network.hosts.entries()) {
    if (index === 0) await cluster.up(...flags);
    else await cluster.join(host, index < serverCount ? 'server' : 'worker');
    log(`${host.name} is a ${cluster.roleOf(host)}`);
  }
  await cluster.untilHealthy();
}

/** Boots the hosts with the installed package, or with the checkout's build for `ORRERY_BUILD=checkout`. */
export async function bootHosts(cluster: HostCluster): Promise<void> {
  await cluster.network.start(process.env.ORRERY_BUILD === 'checkout' ? undefined : await cluster.install());
}

/** Puts the seconds since this call before each line. */
export function timed(log: (line: string) => void): (line: string) => void {
  const start = performance.now();
  return (line) => log(`${((performance.now() - start) / 1000).toFixed(1).padStart(7)} s  ${line}`);
}
