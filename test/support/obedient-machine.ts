import type { AnyService } from '@orrery/cluster';
import { type DnsConfig, dnsService } from '@orrery/dns';
import { kubeProxyService } from '@orrery/kube-proxy';
import type { PacketFilter } from '@orrery/packet-filter';
import { type PodNetworkConfig, podNetworkService } from '@orrery/pod-network';
import { MemoryDisk } from '@orrery/runtime';

/** A machine without rules, links and routes, which takes all that it is told. */
export const packetFilter: PacketFilter = {
  chains: async () => [],
  restore: async () => {},
  ensureJump: async () => {},
  removeJump: async () => {},
};

const network: NonNullable<PodNetworkConfig['network']> = {
  ensureBridge: async () => {},
  ensureSink: async () => {},
  ensureRoute: async () => {},
  removeRoute: async () => {},
  removeLink: async () => {},
  setParameter: async () => '0',
};

/** Settings of a pod-network that has bridge and routes to make. */
export function bridgeSettings(nodeName: string, clusterCidr: string, serviceCidr: string): PodNetworkConfig {
  return {
    nodeName,
    mode: 'bridge',
    cniConfig: new MemoryDisk(),
    addressesFolder: '/addresses',
    bridge: 'bridge',
    sink: 'sink',
    clusterCidr,
    serviceCidr,
    network,
    packetFilter,
  };
}

/** Settings of a name server on loopback that knows none of the machine's resolvers. */
export const dnsSettings: DnsConfig = {
  clusterDomain: 'cluster.local',
  serviceIp: '10.96.0.10',
  bindAddress: '127.0.0.1',
  advertiseAddress: '10.244.0.1',
};

export const loopbackDns = { ...dnsService, settings: () => dnsSettings } as AnyService;

/** kube-proxy and pod-network as they run on real nodes, for `startCluster({ moreServices })`: simulated nodes have none of them. */
export const nodeNetworkServices: readonly AnyService[] = [
  {
    ...kubeProxyService,
    settings: ({ network: { clusterCidr } }, { node }) => ({
      nodeName: node,
      mode: 'iptables',
      clusterCidr,
      packetFilter,
    }),
  } as AnyService,
  {
    ...podNetworkService,
    settings: ({ network: { clusterCidr, serviceCidr } }, { node }) =>
      bridgeSettings(node ?? '', clusterCidr, serviceCidr),
    configure: (settings: unknown) => settings,
  } as AnyService,
];
