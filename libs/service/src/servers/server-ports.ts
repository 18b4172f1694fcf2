import type { PlannedCluster } from '../cluster/planned-cluster.ts';

export interface PortRange {
  /** The lowest port. */
  readonly first: number;
  /** The highest port. */
  readonly last: number;
}

/** Of DNS and of the metrics API. The second is for an instance that starts while its predecessor still runs. */
const portsEach = 2;

/** The setting that gives a service its share of the cluster's `serverPorts`. The ingress controller gets the rest, since each listener needs a port. */
export function plannedPorts(
  { network: { serverPorts } }: Pick<PlannedCluster, 'network'>,
  service: 'dns' | 'metrics-server' | 'ingress-controller',
): { ports?: PortRange } {
  if (!serverPorts) return {};
  const first = serverPorts.first + portsEach * { dns: 0, 'metrics-server': 1, 'ingress-controller': 2 }[service];
  return { ports: { first, last: service === 'ingress-controller' ? serverPorts.last : first + portsEach - 1 } };
}

/** Calls `listen` with each port of `range` until one is free. Without a range it passes 0, and the kernel chooses. */
export async function onFreePort<T>(range: PortRange | undefined, listen: (port: number) => Promise<T>): Promise<T> {
  if (!range) return listen(0);
  for (let port = range.first; port <= range.last; port++) {
    try {
      return await listen(port);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
    }
  }
  throw new Error(
    `all ports from ${range.first} to ${range.last} are in use; free one, or give --server-ports another range`,
  );
}
