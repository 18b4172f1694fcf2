import { type BuiltInService, plannedPorts, plannedServerNode, serviceModule } from '@orrery/service';
import { gatewayGroup, type IngressConfig, ingressUser } from './ingress-config.ts';

export type { IngressConfig } from './ingress-config.ts';

const read = ['list', 'watch'];

/** Passes HTTP requests from outside on to Services, as Ingresses and HTTPRoutes say. */
export const ingressControllerService: BuiltInService<IngressConfig> = {
  name: 'ingress-controller',
  user: ingressUser,
  apiRights: [
    { verbs: read, apiGroups: [''], resources: ['secrets', 'namespaces', 'pods'] },
    { verbs: [...read, 'create', 'patch', 'delete'], apiGroups: [''], resources: ['services'] },
    { verbs: ['create', 'patch'], apiGroups: [''], resources: ['events'] },
    { verbs: [...read, 'create', 'patch', 'delete'], apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'] },
    { verbs: read, apiGroups: ['apiextensions.k8s.io'], resources: ['customresourcedefinitions'] },
    { verbs: read, apiGroups: ['networking.k8s.io'], resources: ['ingresses', 'networkpolicies'] },
    { verbs: [...read, 'create'], apiGroups: ['networking.k8s.io'], resources: ['ingressclasses'] },
    { verbs: ['update'], apiGroups: ['networking.k8s.io'], resources: ['ingresses/status'] },
    { verbs: read, apiGroups: [gatewayGroup], resources: ['gateways', 'httproutes', 'referencegrants'] },
    { verbs: [...read, 'create'], apiGroups: [gatewayGroup], resources: ['gatewayclasses'] },
    {
      verbs: ['update'],
      apiGroups: [gatewayGroup],
      resources: ['gatewayclasses/status', 'gateways/status', 'httproutes/status'],
    },
    {
      verbs: ['get', 'create', 'update'],
      apiGroups: ['coordination.k8s.io'],
      resources: ['leases'],
      namespace: 'kube-system',
    },
  ],
  follows: [
    { group: 'networking.k8s.io', resource: 'ingresses' },
    { group: 'apiextensions.k8s.io', resource: 'customresourcedefinitions' },
    { group: '', resource: 'services' },
    { group: 'discovery.k8s.io', resource: 'endpointslices' },
  ],
  settings: (cluster) => {
    const { containers, addOns } = cluster;
    const { gatewayIp, cni, announcesLoadBalancers } = cluster.network;
    if (containers === 'runc')
      return {
        bindAddress: gatewayIp,
        advertiseAddress: gatewayIp,
        ...plannedServerNode(cluster),
        ...plannedPorts(cluster, 'ingress-controller'),
        ...((cluster.serverNumber !== undefined || announcesLoadBalancers) && { ejectsEndpoints: true }),
        ...(cni === 'none' && { ignoresNetworkPolicies: true }),
      };
    return addOns ? { advertiseAddress: gatewayIp } : undefined;
  },
  module: serviceModule(async () => (await import('./ingress-controller.module.ts')).IngressControllerModule),
  carriesTraffic: true,
  servesRealContainers: ({ bindAddress }) => bindAddress !== undefined,
  // It connects to the addresses of pods, to which only nodes have routes.
  deployment: { onNode: { rights: 'none' }, replicaLimit: { reason: 'it listens on the first node' } },
  settingNames: {
    bindAddress: true,
    ports: true,
    advertiseAddress: true,
    ignoresNetworkPolicies: true,
    ejectsEndpoints: true,
    serverNode: true,
    kubeconfig: true,
  },
};
