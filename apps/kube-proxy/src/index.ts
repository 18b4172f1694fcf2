import type { Service } from '@orrery/service';
import { kubeProxyModule } from './kube-proxy.module.ts';
import type { KubeProxyConfig } from './kube-proxy-config.ts';

export type { KubeProxyConfig } from './kube-proxy-config.ts';
export { cleanupKubeProxy } from './proxier/proxier.ts';

/** Carries traffic to services: from a cluster IP or node port to one of the endpoints. */
export const kubeProxyService: Service<KubeProxyConfig> = {
  name: 'kube-proxy',
  perNode: true,
  user: 'system:kube-proxy',
  follows: [
    { group: '', resource: 'services' },
    { group: '', resource: 'nodes' },
    { group: 'discovery.k8s.io', resource: 'endpointslices' },
  ],
  settings: ({ containers, network }, { node }) => {
    // Nothing leads to simulated pods.
    if (containers === 'simulated') return undefined;
    const own = network.hosts?.[node];
    return {
      nodeName: node,
      mode: 'iptables',
      clusterCidr: network.clusterCidr,
      ...(own && { networkNamespace: own.namespaces.network }),
    };
  },
  module: kubeProxyModule,
};
