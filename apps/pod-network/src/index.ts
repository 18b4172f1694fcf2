import { type BuiltInService, packetFilterTools, serviceModule } from '@orrery/service';
import type { PodNetworkConfig } from './pod-network-config.ts';
import { configurePodNetwork, type PodNetworkSettings, podNetworkSettings } from './pod-network-settings.ts';

export { cniFile } from './cni-configuration/cni-configuration.ts';
export { hostAccessMatches } from './masquerading/host-access.ts';
export { IpNodeNetwork } from './node-network/ip-node-network.ts';
export { forwarding, KernelParameters } from './node-network/kernel-parameters.ts';
export { routeProtocol } from './node-network/tunnel-commands.ts';
export { cleanupPodNetwork } from './pod-network-agent/pod-network-agent.ts';
export type { PodNetworkConfig } from './pod-network-config.ts';
export { type PodNetworkSettings, podNetworkSettings, sinkDevice } from './pod-network-settings.ts';

/** Gives the pods of a node their network: the part that a CNI network agent has elsewhere. */
export const podNetworkService: BuiltInService<PodNetworkConfig, PodNetworkSettings> = {
  name: 'pod-network',
  perNode: true,
  user: 'system:pod-network',
  apiRights: [
    { verbs: ['list', 'watch'], apiGroups: [''], resources: ['nodes', 'pods', 'namespaces'] },
    { verbs: ['list', 'watch'], apiGroups: ['networking.k8s.io'], resources: ['networkpolicies'] },
    { verbs: ['list', 'watch'], apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'] },
  ],
  follows: [
    { group: '', resource: 'nodes' },
    { group: '', resource: 'pods' },
    { group: '', resource: 'namespaces' },
    { group: 'networking.k8s.io', resource: 'networkpolicies' },
  ],
  settings: (cluster, { node }) => (cluster.containers === 'simulated' ? undefined : podNetworkSettings(cluster, node)),
  configure: configurePodNetwork,
  module: serviceModule(async () => (await import('./pod-network.module.ts')).PodNetworkModule),
  carriesTraffic: true,
  servesRealContainers: () => true,
  // It sets kernel parameters, which other containers may only read.
  deployment: { onNode: { rights: 'privileged' }, tools: [...packetFilterTools, 'bridge'] },
  settingNames: {
    nodeName: true,
    mode: true,
    addressesFolder: true,
    bridge: true,
    sink: true,
    clusterCidr: true,
    serviceCidr: true,
    ipv6: true,
    tunnels: true,
    alwaysTunnels: true,
    nameServer: true,
    kubeconfig: true,
    loadBalancerCidr: true,
    strictArp: true,
    hostAccess: true,
    proxyMode: true,
    nodeHost: true,
    cniConfigFolder: true,
  },
};
