import { type PortRange, serverPortsOf } from '../servers/server-ports.ts';
import type { PlannedCluster } from './planned-cluster.ts';

/** Upstream's ports. */
export const nodeServicePorts = { kubelet: 10_250, kubeProxyHealth: 10_256 };
/** Inside every kind cluster. NetworkPolicies name it. */
export const kindApiPort = 6443;
/** Linux's default. */
const ephemeralPorts: PortRange = { first: 32_768, last: 60_999 };

/**
 * Where a service of the host, or of `node`, listens. Real pods reach it at the gateway's address, so it listens on outside addresses only where
 * other hosts can join. A node with a network namespace has no outside address.
 */
export function plannedBindAddress(
  { containers, network }: Pick<PlannedCluster, 'containers' | 'network'>,
  node?: string,
): string {
  if (containers !== 'runc') return '127.0.0.1';
  const hasOwnNetwork = node !== undefined && network.hosts?.[node] !== undefined;
  return network.spansMachines || hasOwnNetwork ? '0.0.0.0' : `127.0.0.1,${network.gatewayIp}`;
}

/** Ports of a host, by protocol. */
export interface HostPorts {
  readonly tcp: readonly PortRange[];
  readonly udp: readonly PortRange[];
}

/** The ports of the host on which the cluster's own services serve pods. All others are for the host's firewall to decide. */
export function portsForPods(
  cluster: Pick<PlannedCluster, 'network'> &
    Partial<Pick<PlannedCluster, 'apiPort' | 'monitoringPorts' | 'hasKindNetwork'>>,
): HostPorts {
  const { network, apiPort, monitoringPorts = {}, hasKindNetwork } = cluster;
  const servers = serverPortsOf(network) ?? ephemeralPorts;
  const single = new Set([
    ...(apiPort ? [apiPort] : []),
    ...(hasKindNetwork ? [kindApiPort] : []),
    ...Object.values(network.hosts ? {} : nodeServicePorts),
    ...Object.values(monitoringPorts),
  ]);
  return { tcp: [...[...single].map((port) => ({ first: port, last: port })), servers], udp: [servers] };
}
