import type { ClusterNetwork, PlannedCluster } from '../cluster/planned-cluster.ts';

export interface PortRange {
  /** The lowest port. */
  readonly first: number;
  /** The highest port. */
  readonly last: number;
}

/** Of DNS and of the metrics API. The second is for an instance that starts while its predecessor still runs. */
const portsEach = 2;

/** Of a cluster on one host. They are above Linux's ephemeral ports, and few other servers use them. */
const singleHostPorts: PortRange = { first: 62_000, last: 62_999 };

/** Where cluster DNS, the metrics API and Ingress listen; `undefined`: on ephemeral ports. */
export function serverPortsOf({ serverPorts, spansMachines }: ClusterNetwork): PortRange | undefined {
  return spansMachines ? serverPorts : (serverPorts ?? singleHostPorts);
}

/** The setting that gives a service its share of the cluster's `serverPorts`. The ingress controller gets the rest, since each listener needs a port. */
export function plannedPorts(
  { network }: Pick<PlannedCluster, 'network'>,
  service: 'dns' | 'metrics-server' | 'ingress-controller',
): { ports?: PortRange } {
  const serverPorts = serverPortsOf(network);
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
    `all ports from ${range.first} to ${range.last} are in use; free one, or with --node-ip give --server-ports another range`,
  );
}
