import type { Service } from '@orrery/service';
import { type LoadBalancerConfig, loadBalancerUser } from './load-balancer-config.ts';

export type { LoadBalancerConfig } from './load-balancer-config.ts';

/** Gives Services of the type LoadBalancer an address that answers from the machine. */
export const loadBalancerService: Service<LoadBalancerConfig> = {
  name: 'load-balancer',
  user: loadBalancerUser,
  apiRights: [
    { verbs: ['list', 'watch'], apiGroups: [''], resources: ['services', 'nodes'] },
    { verbs: ['list', 'watch'], apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'] },
    { verbs: ['update'], apiGroups: [''], resources: ['services/status'] },
    { verbs: ['create'], apiGroups: [''], resources: ['events'] },
  ],
  follows: [
    { group: '', resource: 'services' },
    { group: '', resource: 'nodes' },
    { group: 'discovery.k8s.io', resource: 'endpointslices' },
  ],
  settings: ({ network: { loadBalancerCidr: cidr, hosts } }) => {
    if (cidr === undefined) return undefined;
    const addresses = Object.entries(hosts ?? {}).map(([node, { address }]) => [node, address]);
    return { cidr, ...(hosts && { nodeAddresses: Object.fromEntries(addresses) }) };
  },
  // Loaded only in clusters that run it.
  module: async (config, context) => (await import('./load-balancer.module.ts')).loadBalancerModule(config, context),
};
