import { releaseChoiceOf } from '@orrery/api/objects';
import {
  type BuiltInService,
  metricsServerUser,
  plannedPorts,
  plannedServerNode,
  serviceModule,
} from '@orrery/service';
import type { MetricsServerConfig } from './metrics-server-config.ts';

export type { MetricsServerConfig } from './metrics-server-config.ts';

const namespace = 'kube-system';

/** Tells what nodes and pods use. Kubelets are asked only when a client asks. */
export const metricsServerService: BuiltInService<MetricsServerConfig> = {
  name: 'metrics-server',
  user: metricsServerUser,
  apiRights: [
    { verbs: ['list'], apiGroups: [''], resources: ['nodes', 'pods'] },
    { verbs: ['get'], apiGroups: [''], resources: ['nodes/metrics'] },
    { verbs: ['list', 'watch', 'create', 'delete'], apiGroups: ['apiregistration.k8s.io'], resources: ['apiservices'] },
    { verbs: ['get', 'create'], apiGroups: [''], resources: ['services'], namespace },
    {
      verbs: ['get', 'list', 'watch', 'create', 'update', 'delete'],
      apiGroups: ['discovery.k8s.io'],
      resources: ['endpointslices'],
      namespace,
    },
  ],
  follows: [{ group: 'apiregistration.k8s.io', resource: 'apiservices' }],
  settings(cluster) {
    const { metricsServer, authority, frontProxyAuthority } = cluster.certificates;
    if (cluster.containers !== 'runc' || !metricsServer) return undefined;
    return {
      ...releaseChoiceOf(cluster),
      ...plannedServerNode(cluster),
      ...plannedPorts(cluster, 'metrics-server'),
      address: cluster.network.gatewayIp,
      keyPair: metricsServer,
      kubeletAuthority: authority.certificate,
      frontProxyAuthority: frontProxyAuthority.certificate,
    };
  },
  module: serviceModule(async () => (await import('./metrics-server.module.ts')).MetricsServerModule),
  servesRealContainers: () => true,
  deployment: { serves: { to: 'apiserver' }, replicaLimit: { reason: 'only one is the endpoint of the metrics API' } },
  settingNames: {
    kubernetesVersion: true,
    featureGates: true,
    address: true,
    bindAddress: true,
    ports: true,
    serverNode: true,
    keyPair: true,
    kubeletAuthority: true,
    frontProxyAuthority: true,
    kubeconfig: true,
  },
};
