import { FileDisk } from '@orrery/runtime';
import { inEachFamily, type PlannedCluster, portsForPods } from '@orrery/service';
import type { PodNetworkConfig } from './pod-network-config.ts';

/** The configuration as plain data: folders by their absolute paths. */
export interface PodNetworkSettings extends Omit<PodNetworkConfig, 'cniConfig' | 'network' | 'packetFilter'> {
  readonly cniConfigFolder: string;
}

/** The device that leads nowhere, on every node that `orrery up` makes. */
export const sinkDevice = 'orrery-sink';

/** The settings of the agent of a node with real pods; also says what is to be taken away when the cluster ends. */
export function podNetworkSettings(
  cluster: Pick<PlannedCluster, 'layout' | 'proxyMode'> & Parameters<typeof portsForPods>[0],
  node: string,
): PodNetworkSettings {
  const { layout, network, proxyMode } = cluster;
  const own = network.hosts?.[node];
  return {
    nodeName: node,
    mode: network.cni === 'none' ? 'external' : 'bridge',
    cniConfigFolder: layout.node(node).cniConfig,
    addressesFolder: `${layout.node(node).root}/addresses`,
    bridge: 'orrery0',
    sink: sinkDevice,
    clusterCidr: network.clusterCidr,
    serviceCidr: network.serviceCidr,
    ...(network.loadBalancerCidr && { loadBalancerCidr: network.loadBalancerCidr }),
    ...(network.announcesLoadBalancers && proxyMode === 'ipvs' && { strictArp: true }),
    ...(network.ipv6 && { ipv6: network.ipv6 }),
    ...(network.spansMachines && { tunnels: true }),
    ...(network.alwaysTunnels && { alwaysTunnels: true }),
    ...(proxyMode && { proxyMode }),
    ...(!own && { hostAccess: { addresses: inEachFamily(network, 'gatewayIp'), ...portsForPods(cluster) } }),
    ...(own && {
      nodeHost: {
        networkNamespace: own.namespaces.network,
        address: own.address,
        ipv6Address: own.ipv6Address,
        machineAddress: network.gatewayIp,
      },
    }),
  };
}

export function configurePodNetwork({ cniConfigFolder, ...rest }: PodNetworkSettings): PodNetworkConfig {
  return { ...rest, cniConfig: new FileDisk(cniConfigFolder) };
}
