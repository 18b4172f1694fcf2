import { type BuiltInService, serviceModule } from '@orrery/service';
import { type CloudConfig, cloudUser } from './cloud-config.ts';

export type * from './cloud.ts';
export type { CloudConfig } from './cloud-config.ts';

/** Gives Services of the type LoadBalancer an address, and nodes what the cloud knows of their machines. */
export const cloudControllerManagerService: BuiltInService<CloudConfig> = {
  name: 'cloud-controller-manager',
  user: cloudUser,
  apiRights: [
    { verbs: ['list', 'watch', 'update'], apiGroups: [''], resources: ['services', 'nodes'] },
    { verbs: ['list', 'watch'], apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'] },
    { verbs: ['update'], apiGroups: [''], resources: ['services/status', 'nodes/status'] },
    { verbs: ['delete'], apiGroups: [''], resources: ['nodes'] },
    { verbs: ['create', 'patch'], apiGroups: [''], resources: ['events'] },
    {
      verbs: ['get', 'create', 'update'],
      apiGroups: ['coordination.k8s.io'],
      resources: ['leases'],
      namespace: 'kube-system',
    },
  ],
  follows: [
    { group: '', resource: 'services' },
    { group: '', resource: 'nodes' },
    { group: 'discovery.k8s.io', resource: 'endpointslices' },
  ],
  settings: ({
    containers,
    cloudProvider: url,
    nodes,
    likeKind,
    serverNumber,
    network: { loadBalancerCidr: cidr, hosts },
  }) => {
    const election = serverNumber !== undefined && { leaderElect: true };
    if (url !== undefined) return url === 'none' ? undefined : { url, ...election };
    if (cidr === undefined) return undefined;
    // No server can tell whether another host still exists, so nodes are left alone.
    if (election) return { cidr, ...election };
    // Users choose the zones and provider IDs of simulated nodes.
    if (containers === 'simulated') return { cidr };
    const addresses = Object.entries(hosts ?? {}).map(([node, { address }]) => [node, address]);
    return {
      cidr,
      nodes,
      ...(likeKind && { providerIdPrefix: `kind://docker/${likeKind}/` }),
      ...(hosts && { nodeAddresses: Object.fromEntries(addresses) }),
    };
  },
  module: serviceModule(
    async () => (await import('./cloud-controller-manager.module.ts')).CloudControllerManagerModule,
  ),
  restartsOnRestore: true,
  deployment: { replicaLimit: { reason: 'it has no leader election' } },
  settingNames: {
    cidr: true,
    nodes: true,
    nodeAddresses: true,
    providerIdPrefix: true,
    url: true,
    cloud: true,
    leaderElect: true,
    kubeconfig: true,
  },
};
