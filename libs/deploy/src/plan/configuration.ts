import { busUserName, servedSubjects, serviceUsers } from '@orrery/bus';
import { busObserver, busServices, clusterLayout, planCluster, type ServicePlan, shapeOf } from '@orrery/cluster';
import { natsAccessOf, withNatsFiles } from '@orrery/cluster/basics';
import { natsServerConfiguration } from '@orrery/nats-server';
import { type ClusterNetwork, type KeyPair, liveFileOf, liveReference, type ServiceFile } from '@orrery/service';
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
  possibleMembers,
  replicasOf,
  runsServices,
} from './components.ts';
import {
  accessFile,
  accessText,
  busKeyFile,
  type Files,
  jsonText,
  pemOf,
  type Secrets,
  splitOffLive,
} from './live-files.ts';
import { accountOwnerOf, firstPasswords, identityOf, loginOf, loginsOf } from './logins.ts';

/** A component that the cluster needs, with the files that it finds in `configFolder`, by name. They hold no other component's password or key. */
export interface Part {
  readonly component: Component;
  /** A change of these restarts it. */
  readonly files: Files;
  readonly liveFiles: Files;
}

const cluster = 'orrery';
const tls = { caFile: `${configFolder}/bus-ca.pem`, certFile: `${configFolder}/${busKeyFile}` };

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
    if (component.name === nodeHost) return [{ component, files: {}, liveFiles: {} }];
    if (!runsServices(component)) return [brokerPart(component, plans, choices, secrets)];
    const own = plans.filter(({ service }) => component.programs.includes(service));
    if (own.length === 0 && !component.perNode) return [];
    const [files, liveFiles] = [trustFiles(secrets), keyFiles(secrets.broker.client, secrets)];
    if (component.name === 'storage') files.identity = identityOf(secrets);
    for (const plan of own) {
      const name = configFileOf(component, plan.service, plan.instance);
      const file = serviceFile(component, plan, choices, secrets);
      const { text, liveText } = splitOffLive(file, busUserName(plan.role), secrets);
      files[name] = text;
      liveFiles[liveFileOf(name)] = liveText;
    }
    return [{ component, files, liveFiles }];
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
    ...loginOf('orrery', loginsOf(secrets).inUse),
    tls: own,
  };
  const serves = choices.services.map(({ definition }) => [definition.name, servedSubjects(definition)]);
  const file = { cluster, bus, instances: Object.fromEntries(instances), serves: Object.fromEntries(serves) };
  return { ...trustFiles(secrets), ...keyFiles(secrets.broker.client, secrets), 'bus.json': jsonText(file) };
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

function trustFiles({ broker, natsFiles }: Secrets): Record<string, string> {
  return { ...(natsFiles ?? { 'bus-ca.pem': broker.authority.certificate }) };
}

function keyFiles(pair: KeyPair, { natsFiles }: Secrets): Record<string, string> {
  return natsFiles ? {} : { [busKeyFile]: pemOf(pair) };
}

/** The copy of the file that a parameter of `--nats-url` names. */
export function natsFileOf(parameter: string): string {
  return `nats.${parameter}`;
}

function externalBus({ nats }: Choices, folder: string, user: string): ServiceFile<object>['bus'] {
  return nats && { ...natsAccessOf(withNatsFiles(nats, (parameter) => `${folder}/${natsFileOf(parameter)}`)), user };
}

function brokerPart(component: Component, plans: readonly ServicePlan[], choices: Choices, secrets: Secrets): Part {
  const services = [...busServices(plans), busObserver];
  const users = serviceUsers({ cluster, nodes: nodesOf(choices), password: () => '', services });
  const routes = brokerHostsOf(choices).map((host) => `${host}:${ports.busRoutes}`);
  // It is never rotated: a server has only one, and does not dial again when a reload closes its routes.
  const { password } = loginOf('routes', firstPasswords(secrets));
  const configuration = natsServerConfiguration({
    host: '0.0.0.0',
    port: ports.bus,
    httpPort: ports.busMonitoring,
    storeFolder: dataFolder,
    // No launcher syncs the events here.
    syncsWrites: hasEvents(choices),
    tls,
    users: accessFile,
    ...(routes.length > 1 && { member: { name: '$HOSTNAME', routePort: ports.busRoutes, routes, password } }),
  });
  return {
    component,
    files: { ...trustFiles(secrets), 'nats.conf': configuration },
    liveFiles: { ...keyFiles(secrets.broker.server, secrets), [accessFile]: accessText(users, secrets) },
  };
}

function serviceFile(component: Component, plan: ServicePlan, choices: Choices, secrets: Secrets): ServiceFile<object> {
  const user = busUserName(plan.role);
  const livesOnNode = component.perNode && component.onNode;
  return {
    cluster,
    instance: '$(HOSTNAME)',
    ...(choices.nats && {
      accountOwner: { id: accountOwnerOf(secrets), place: `namespace ${choices.namespace}` },
    }),
    bus: externalBus(choices, configFolder, user) ?? {
      servers: brokerHostsOf(choices).map((host) => `${host}:${ports.bus}`),
      user,
      login: liveReference('login'),
      password: liveReference('password'),
      tls: { ...tls, keyFile: tls.certFile },
    },
    folder: livesOnNode ? clusterLayout(nodesFolder).service(plan.unit) : `${dataFolder}/${plan.service}`,
    ...portsOf(component, plan.service),
    // Inner pods reach the node's other addresses. `on-node` relays to this one.
    ...(component.onNode && { metricsAddress: '127.0.0.1' }),
    ...(plan.definition?.servesWebhooks && { address: '$(ADDRESS)' }),
    replicaLimit: replicaLimitOf(component, choices),
    settings: { ...plan.settings, ...inContainer(plan, choices), ...sharedWebhooks(component, secrets) },
  };
}

/** An operator's `SharedWebhooks`. */
function sharedWebhooks({ name, webhookPort }: Component, { certificates }: Secrets): object | undefined {
  if (webhookPort === undefined) return undefined;
  return { orreryWebhooks: { host: name, port: webhookPort, authority: certificates.webhookAuthority } };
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
      return {
        member: '$(HOSTNAME)',
        joinsIfUnlisted: true,
        possibleMembers,
        addedMembers: liveReference('addedMembers'),
        dataFolder: `${dataFolder}/${service}`,
      };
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
