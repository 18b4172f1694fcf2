import { type BuiltInService, inEachFamily, packetFilterTools, serviceModule } from '@orrery/service';
import { type KubeProxyConfig, statusPorts } from './kube-proxy-config.ts';

export type { KubeProxyConfig } from './kube-proxy-config.ts';
export { proxyModeObstacle } from './modes/mode-obstacle.ts';
export { removeServiceRules } from './modes/remove-rules.ts';

/** Carries traffic to services: from a cluster IP or node port to one of the endpoints. */
export const kubeProxyService: BuiltInService<KubeProxyConfig> = {
  name: 'kube-proxy',
  perNode: true,
  user: 'system:kube-proxy',
  follows: [
    { group: '', resource: 'services' },
    { group: '', resource: 'nodes' },
    { group: 'discovery.k8s.io', resource: 'endpointslices' },
  ],
  settings: ({ containers, network, proxyMode = 'iptables' }, { node }) => {
    // Nothing leads to simulated pods.
    if (containers === 'simulated') return undefined;
    const own = network.hosts?.[node];
    return {
      nodeName: node,
      mode: proxyMode,
      clusterCidr: network.clusterCidr,
      ...(network.ipv6 && { secondClusterCidr: network.ipv6.clusterCidr }),
      ...statusPorts,
      ...(!own &&
        !network.spansMachines && { healthzBindAddress: ['127.0.0.1', ...inEachFamily(network, 'gatewayIp')].join() }),
      ...(network.announcesLoadBalancers && { announcedCidr: network.loadBalancerCidr }),
      ...(network.announcesWithoutQuorum && { announcesWithoutQuorum: true }),
      ...(own && { networkNamespace: own.namespaces.network, tunesConntrack: true }),
    };
  },
  module: serviceModule(async () => (await import('./kube-proxy.module.ts')).KubeProxyModule),
  carriesTraffic: true,
  servesRealContainers: () => true,
  deployment: { onNode: { rights: ['NET_ADMIN', 'NET_RAW'] }, tools: [...packetFilterTools, 'conntrack'] },
  settingNames: {
    nodeName: true,
    mode: true,
    clusterCidr: true,
    secondClusterCidr: true,
    networkNamespace: true,
    packetFilter: true,
    kubeconfig: true,
    healthzBindAddress: true,
    healthzPort: true,
    metricsPort: true,
    tunesConntrack: true,
    announcedCidr: true,
    announcesWithoutQuorum: true,
  },
};
