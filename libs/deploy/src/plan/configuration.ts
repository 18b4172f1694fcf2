import { createHmac } from 'node:crypto';
import { busUserName, servedSubjects, serviceUsers } from '@orrery/bus';
import {
  busObserver,
  busServices,
  type ClusterCertificates,
  clusterLayout,
  planCluster,
  type ServicePlan,
  shapeOf,
} from '@orrery/cluster';
import { natsAccessOf, withNatsFiles } from '@orrery/cluster/basics';
import { type BrokerCertificates, natsServerConfiguration } from '@orrery/nats-server';
import type { ClusterNetwork, ServiceFile } from '@orrery/service';
import {
  brokerHostsOf,
  type Choices,
  type Component,
  chosenComponents,
  componentsOf,
  configFileOf,
  configFolder,
  dataFolder,
  hasEvents,
  nodeHost,
  nodesFolder,
  nodesOf,
  ports,
  portsOf,
  replicasOf,
  runsServices,
} from './components.ts';

/** All that is secret in a deployment. */
export interface Secrets {
  readonly certificates: ClusterCertificates;
  readonly broker: BrokerCertificates;
  /** The passwords of the bus are derived from it, so that a second run gives the same ones. */
  readonly passwordKey: string;
  /** The files of `--nats-url`, by name. All services share them. */
  readonly natsFiles?: Readonly<Record<string, string>> | undefined;
}

/** A component that the cluster needs, with the files that it finds in `configFolder`, by name. They hold no other component's password or key. */
export interface Part {
  readonly component: Component;
  readonly files: Readonly<Record<string, string>>;
}

const cluster = 'orrery';
const tls = { caFile: `${configFolder}/bus-ca.pem`, certFile: `${configFolder}/bus.pem` };

/** The names of storage's members, in the order in which they are added. */
export const possibleMembers = [1, 2, 3, 4, 5].map((number) => `storage-${number}`);

/** The API's cluster IP in `realNetwork`. */
export const apiServiceIp = '10.112.0.1';

/** Other ranges than those of Orrery, kind and kubeadm: the nodes must still reach the outer cluster. Each service is at its container's address. */
const realNetwork: ClusterNetwork = {
  clusterCidr: '10.246.0.0/16',
  serviceCidr: '10.112.0.0/16',
  loadBalancerCidr: '10.247.1.0/24',
  dnsServiceIp: '10.112.0.10',
  clusterDns: ['10.112.0.10'],
  gatewayIp: '$(ADDRESS)',
  spansMachines: true,
};

/** The parts of a cluster, in the order of `components`. */
export function partsOf(choices: Choices, secrets: Secrets): Part[] {
  const plans = plansOf(choices, secrets);
  return chosenComponents(choices).flatMap((component) => {
    if (component.name === nodeHost) return [{ component, files: {} }];
    if (!runsServices(component)) {
      const files = { ...busFiles(secrets.broker.server, secrets), 'nats.conf': brokerFile(choices, secrets) };
      return [{ component, files }];
    }
    const own = plans.filter(({ service }) => component.programs.includes(service));
    if (own.length === 0 && !component.perNode) return [];
    const files = own.map((plan) => [
      configFileOf(component, plan.service, plan.instance),
      `${JSON.stringify(serviceFile(component, plan, choices, secrets), undefined, 2)}\n`,
    ]);
    return [{ component, files: { ...busFiles(secrets.broker.client, secrets), ...Object.fromEntries(files) } }];
  });
}

/** What `orrery chaos --bus-file` needs, for the user's own NATS, or ours forwarded to loopback. `folder` is absolute. */
export function chaosFiles(folder: string, choices: Choices, secrets: Secrets): Record<string, string> {
  const plans = plansOf({ ...choices, spareNodes: 0 }, secrets).filter(({ service }) =>
    componentsOf(choices).some(
      ({ programs, containers }) =>
        programs.includes(service) && (containers ?? choices.containers) === choices.containers,
    ),
  );
  const instances = [...Map.groupBy(plans, ({ service }) => service)].map(([service, own]) => [
    service,
    own.map(({ instance }) => instance),
  ]);
  const own = { caFile: `${folder}/bus-ca.pem`, certFile: `${folder}/bus.pem`, keyFile: `${folder}/bus.pem` };
  const bus = externalBus(choices, folder, 'orrery') ?? {
    servers: ['127.0.0.1:14222'],
    user: 'orrery',
    password: passwordOf('orrery', secrets),
    tls: own,
  };
  const serves = choices.services.map(({ definition }) => [definition.name, servedSubjects(definition)]);
  const file = { cluster, bus, instances: Object.fromEntries(instances), serves: Object.fromEntries(serves) };
  return { ...busFiles(secrets.broker.client, secrets), 'bus.json': `${JSON.stringify(file, undefined, 2)}\n` };
}

function plansOf(choices: Choices, { certificates }: Secrets): ServicePlan[] {
  const { containers, spec, addOns } = choices;
  const isReal = containers === 'runc';
  const shape = {
    ...shapeOf({ ...spec, containers, port: ports.api, dashboardPort: ports.dashboard }),
    nodes: nodesOf(choices),
    storageReplicas: replicasOf('storage', choices).length,
    ...(addOns && { addOns }),
    ...(isReal && { network: realNetwork }),
  };
  const userServices = choices.services.map(({ definition }) => definition);
  return planCluster(shape, clusterLayout(isReal ? nodesFolder : dataFolder), certificates, userServices);
}

function busFiles(
  { certificate, key }: BrokerCertificates['client'],
  { broker, natsFiles }: Secrets,
): Record<string, string> {
  return natsFiles ?? { 'bus-ca.pem': broker.authority.certificate, 'bus.pem': `${certificate}\n${key}` };
}

/** The copy of the file that a parameter of `--nats-url` names. */
export function natsFileOf(parameter: string): string {
  return `nats.${parameter}`;
}

function externalBus({ nats }: Choices, folder: string, user: string): ServiceFile<object>['bus'] {
  return nats && { ...natsAccessOf(withNatsFiles(nats, (parameter) => `${folder}/${natsFileOf(parameter)}`)), user };
}

function brokerFile(choices: Choices, secrets: Secrets): string {
  const nodes = nodesOf(choices);
  const users = serviceUsers({
    cluster,
    nodes,
    password: (user) => passwordOf(user, secrets),
    services: [...busServices(plansOf(choices, secrets)), busObserver],
  });
  const routes = brokerHostsOf(choices).map((host) => `${host}:${ports.busRoutes}`);
  const member = { name: '$HOSTNAME', routePort: ports.busRoutes, routes, password: passwordOf('routes', secrets) };
  const server = {
    host: '0.0.0.0',
    port: ports.bus,
    httpPort: ports.busMonitoring,
    storeFolder: dataFolder,
    // No launcher syncs the events here.
    syncsWrites: hasEvents(choices),
    users,
    tls,
  };
  return natsServerConfiguration({ ...server, ...(routes.length > 1 && { member }) });
}

function serviceFile(component: Component, plan: ServicePlan, choices: Choices, secrets: Secrets): ServiceFile<object> {
  const user = busUserName(plan.role);
  const livesOnNode = component.perNode && component.onNode;
  return {
    cluster,
    instance: '$(HOSTNAME)',
    ...(choices.nats && {
      accountOwner: { id: passwordOf('account owner', secrets), place: `namespace ${choices.namespace}` },
    }),
    bus: externalBus(choices, configFolder, user) ?? {
      servers: brokerHostsOf(choices).map((host) => `${host}:${ports.bus}`),
      user,
      password: passwordOf(user, secrets),
      tls: { ...tls, keyFile: tls.certFile },
    },
    folder: livesOnNode ? clusterLayout(nodesFolder).service(plan.unit) : `${dataFolder}/${plan.service}`,
    ...portsOf(component, plan.service),
    // Inner pods reach the node's other addresses. `on-node` relays to this one.
    ...(component.onNode && { metricsAddress: '127.0.0.1' }),
    ...(plan.definition?.servesWebhooks && { address: '$(ADDRESS)' }),
    replicaLimit: replicaLimitOf(component, choices),
    settings: { ...plan.settings, ...inContainer(plan, choices) },
  };
}

function replicaLimitOf({ perNode, replicaLimit }: Component, choices: Choices): ServiceFile<object>['replicaLimit'] {
  if (perNode)
    return {
      count: nodesOf(choices).length,
      reason: 'it has no credentials; run orrery deployment write with more --spare-nodes, and apply the result',
    };
  return replicaLimit;
}

/** The settings that differ from those on one machine, where all services meet on loopback. */
function inContainer({ service, settings, instance }: ServicePlan, choices: Choices): object {
  const { containers, namespace } = choices;
  // A container may see the outer machine's tree of cgroups, where `/orrery` may be the outer cluster's.
  const cgroup = `/orrery-in-${namespace}/${instance}`;
  switch (service) {
    case 'storage':
      return { member: '$(HOSTNAME)', joinsIfUnlisted: true, possibleMembers, dataFolder: `${dataFolder}/${service}` };
    case 'apiserver':
      return {
        https: { ...settings.https, bindAddress: '0.0.0.0' },
        ...(containers === 'runc' && { dialsThroughKubelets: true, endpointReconciler: 'lease' }),
      };
    case 'kubelet':
      if (containers === 'runc') return { cgroupRoot: cgroup, tunnelsToPods: true };
      return { nodeIp: '$(ADDRESS)', https: { ...settings.https, bindAddress: '0.0.0.0', port: ports.kubelet } };
    case 'dashboard': {
      const apiServer = {
        ...settings.apiServer,
        server: `https://apiserver:${ports.api}`,
        tlsServerName: 'kubernetes',
      };
      const access = { bindAddress: '0.0.0.0', acceptsBearerTokens: true };
      // The pods of a Deployment have generated names, so only the numbered instances can be addressed.
      const units = settings.units?.filter(
        ({ service, unit, instance }) => unit !== instance || isNumbered(service, choices),
      );
      return { ...access, apiServer, units, clusterName: namespace, logDirectory: undefined };
    }
    case 'log-collector':
      // Services in containers log to standard error, which the outer cluster collects.
      return { serviceLogsFolder: undefined };
    case 'pod-network':
      return { alwaysTunnels: true };
    case 'container-runtime':
      if (containers === 'runc') return { driver: { ...settings.driver, cgroupParent: cgroup } };
      return { streaming: { ...settings.streaming, bindAddress: '$(ADDRESS)' } };
    default:
      return {};
  }
}

function isNumbered(service: string, choices: Choices): boolean {
  return componentsOf(choices).some(({ name, isNumbered }) => name === service && isNumbered);
}

/** Tells a deployment from all others, also from one that was restored with its CA. It is no secret. */
export function identityOf(secrets: Pick<Secrets, 'passwordKey'>): string {
  return passwordOf('identity of the deployment', secrets).slice(0, 16);
}

export function passwordOf(user: string, { passwordKey }: Pick<Secrets, 'passwordKey'>): string {
  return createHmac('sha256', passwordKey).update(user).digest('hex');
}
