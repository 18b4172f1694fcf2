import { type BuiltInService, plannedPorts, plannedServerNode, resolvableNodes, serviceModule } from '@orrery/service';
import { type DnsConfig, dnsUser } from './dns-config.ts';

export type { DnsConfig } from './dns-config.ts';

const namespace = 'kube-system';

/** Answers for the names of services and pods, and asks the machine's resolvers for all others. */
export const dnsService: BuiltInService<DnsConfig> = {
  name: 'dns',
  user: dnsUser,
  apiRights: [
    { verbs: ['list', 'watch'], apiGroups: [''], resources: ['services', 'configmaps'] },
    { verbs: ['list', 'watch'], apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'] },
    { verbs: ['create'], apiGroups: [''], resources: ['services'], namespace },
    { verbs: ['create', 'patch', 'delete'], apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'], namespace },
  ],
  follows: [
    { group: '', resource: 'services' },
    { group: '', resource: 'configmaps' },
    { group: 'discovery.k8s.io', resource: 'endpointslices' },
  ],
  settings(cluster) {
    const { dnsServiceIp, gatewayIp } = cluster.network;
    if (dnsServiceIp === undefined) return undefined;
    const hosts = resolvableNodes(cluster);
    return {
      clusterDomain: 'cluster.local',
      serviceIp: dnsServiceIp,
      bindAddress: gatewayIp,
      advertiseAddress: gatewayIp,
      resolvConf: '/etc/resolv.conf',
      ...plannedServerNode(cluster),
      ...plannedPorts(cluster, 'dns'),
      ...(hosts && { hosts }),
    };
  },
  module: serviceModule(async () => (await import('./dns.module.ts')).DnsModule),
  carriesTraffic: true,
  servesRealContainers: () => true,
  deployment: { serves: { to: 'components' }, replicaLimit: { reason: 'only one is the endpoint of kube-dns' } },
  settingNames: {
    clusterDomain: true,
    serviceIp: true,
    bindAddress: true,
    ports: true,
    advertiseAddress: true,
    resolvConf: true,
    serverNode: true,
    hosts: true,
    kubeconfig: true,
  },
};

/** Loaded on demand: only clusters with local pods need it. */
export async function loadEmbeddedDns(): Promise<typeof import('./embedded-dns.ts').EmbeddedDns> {
  return (await import('./embedded-dns.ts')).EmbeddedDns;
}
