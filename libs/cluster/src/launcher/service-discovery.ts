import { addressInCidr, Node, Pod, parseCidr } from '@orrery/api/objects';
import { dnsConfig } from '@orrery/api/routing';
import { importTimeOf } from '@orrery/api/simulation';
import type { ServiceDiscovery } from '@orrery/container-runtime';
import { loadEmbeddedDns } from '@orrery/dns';
import { type Host, type Logger, systemHost } from '@orrery/runtime';
import { Manager, type ServiceContext, type Startup } from '@orrery/service';
import { clusterNetwork, loadBalancerCidr } from '../cluster-plan/cluster-plan.ts';
import { clusterDomainOf, type ServicePlan } from '../cluster-plan/service-plan.ts';

/** How a launcher reaches its own cluster. */
export interface LauncherAccess extends Pick<ServiceContext, 'subjects'> {
  readonly plans: readonly ServicePlan[];
  readonly logger: Logger;
  /** For a client that runs beside the services. */
  host(): Host;
  /** A new connection, as the administrator. */
  connect(): Promise<ServiceContext['bus']>;
}

/** Watches what the network of local pods needs, until `startup` stops. It runs in real time, as their processes do. */
export async function discoverServices(
  { plans, subjects, logger, connect }: LauncherAccess,
  startup: Startup,
  serviceIp: string,
): Promise<ServiceDiscovery> {
  const instance = 'local-network';
  const host = systemHost({ dataFolder: '', logger: logger.child({ unit: instance }) });
  const bus = await startup.open(connect, (opened) => opened.close());
  const manager = new Manager({ bus, subjects, host, instance }, { user: 'system:admin' });
  const clusterDomain = clusterDomainOf(plans);
  const EmbeddedDns = await loadEmbeddedDns();
  const dns = new EmbeddedDns({ clusterDomain, serviceIp, resolvConf: '/etc/resolv.conf' }, manager);
  const { services, slices } = dns.caches;
  const pods = manager.informers.for(Pod);
  await startup.run(manager.informers);
  const { api } = manager.cluster;
  const isImported = (await api.list(Node)).items.some((node) => importTimeOf(node) !== undefined);
  // A pod cannot reach the host's resolvers, so `dnsPolicy: Default` gets cluster DNS too, without its search domains.
  const machineDns = { servers: [serviceIp], searches: [], options: [] };
  return {
    logger: host.logger,
    // Any address may be one of the original cluster, which must get no requests.
    cidrs: isImported ? ['0.0.0.0/0'] : cidrsOf(plans),
    services: () => services.lister.list(),
    pods: () => pods.lister.list(),
    serviceAt: (ip) => services.lister.byIndex('address', ip)[0],
    slicesOf: ({ metadata }) => slices.lister.byIndex('service', `${metadata.name}.${metadata.namespace}`),
    onChange: async (handler) => {
      for (const informer of [services, slices, pods]) await startup.run(informer.onChange(handler));
    },
    serveDns: (sockets) => startup.run({ start: () => dns.serve(sockets), stop: () => manager.startup.stop() }),
    dnsConfigOf: async ({ namespace, name }) => {
      const pod = pods.lister.get({ namespace, name }) ?? (await api.get(Pod, { namespace, name }));
      if (!pod) throw new Error(`pod ${namespace}/${name} not found`);
      return dnsConfig(pod, { clusterDns: [serviceIp], clusterDomain, machineDns });
    },
  };
}

function cidrsOf(plans: readonly ServicePlan[]): string[] {
  const configured = plans.flatMap((plan) => {
    if (plan.service === 'controller-manager') return plan.settings.clusterCidr;
    return plan.service === 'apiserver' ? [plan.settings.serviceCidr, plan.settings.simulatedPodCidr] : [];
  });
  const all = [...configured, clusterNetwork.clusterCidr, loadBalancerCidr].flatMap((list) => list?.split(',') ?? []);
  const cidrs = all.map((text) => parseCidr(text.trim())).filter(({ family }) => family === 'IPv4');
  return [...new Set(cidrs.map((cidr) => `${addressInCidr(cidr, 0)}/${cidr.text.split('/')[1]}`))];
}
