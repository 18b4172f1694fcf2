import { FileDisk } from '@orrery/runtime';
import type { PlannedCluster } from '@orrery/service';
import type { PodNetworkConfig } from './pod-network-config.ts';

/** The configuration as plain data: folders by their absolute paths. */
export interface PodNetworkSettings
  extends Pick<
    PodNetworkConfig,
    'nodeName' | 'mode' | 'addressesFolder' | 'bridge' | 'sink' | 'clusterCidr' | 'serviceCidr' | 'nodeHost'
  > {
  readonly cniConfigFolder: string;
}

/** The device that leads nowhere, on every node that `orrery up` makes. */
export const sinkDevice = 'orrery-sink';

/** The settings of the agent of a node with real pods; also says what is to be taken away when the cluster ends. */
export function podNetworkSettings(
  { layout, network }: Pick<PlannedCluster, 'layout' | 'network'>,
  node: string,
): PodNetworkSettings {
  const own = network.hosts?.[node];
  return {
    nodeName: node,
    mode: 'bridge',
    cniConfigFolder: layout.node(node).cniConfig,
    addressesFolder: `${layout.node(node).root}/addresses`,
    bridge: 'orrery0',
    sink: sinkDevice,
    clusterCidr: network.clusterCidr,
    serviceCidr: network.serviceCidr,
    ...(own && {
      nodeHost: { networkNamespace: own.namespaces.network, address: own.address, machineAddress: network.gatewayIp },
    }),
  };
}

export function configurePodNetwork({ cniConfigFolder, ...rest }: PodNetworkSettings): PodNetworkConfig {
  return { ...rest, cniConfig: new FileDisk(cniConfigFolder) };
}
