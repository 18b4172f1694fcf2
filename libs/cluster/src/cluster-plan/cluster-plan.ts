import type { ApiServerConfig, EtcdConfig } from '@orrery/apiserver';
import { simulatedRuntimeApiRights, simulatedRuntimeUser } from '@orrery/container-runtime';
import { certManagerAccount } from '@orrery/controller-manager';
import type { SchedulerSettings } from '@orrery/scheduler';
import type {
  ApiRights,
  ClusterCertificates,
  ClusterLayout,
  ClusterNetwork,
  PlannedCluster,
  PlannedInstance,
} from '@orrery/service';
import { builtInNamed, builtInServices } from './built-in-services.ts';
import { layoutIn, withExternalRuntime } from './cluster-layout.ts';
import { behindLoadBalancer } from './ha-placement.ts';
import { seenByReplica } from './ha-topology.ts';
import { machineIp, machineIpv6, nodeHosts } from './node-hosts.ts';
import { serverPortRange } from './server-port-range.ts';
import type { AnyService, ServicePlan } from './service-plan.ts';
import { UsageError } from './usage-error.ts';

export type { ServicePlan } from './service-plan.ts';

/** What shapes a cluster: a `ClusterSpec` with its files read, and what the way to start it decides. */
export interface ClusterShape extends Omit<PlannedCluster, 'network' | 'layout' | 'certificates' | 'apiRights'> {
  /** Several API servers, controller managers and schedulers. Left out: one of each. */
  readonly topology?: 'ha';
  /** An etcd cluster that keeps the objects: no storage service is planned. */
  readonly etcd?: EtcdConfig;
  /** See `ClusterNetwork`. */
  readonly clusterDns?: readonly string[];
  /** Nodes, pods and services have IPv6 addresses too. */
  readonly dualStack?: boolean;
  /** The addresses of a node that is this machine, one for each family, where other machines may be nodes too. */
  readonly nodeIps?: readonly string[];
  /** With `nodeIps`: addresses of the hosts' network. */
  readonly loadBalancerCidr?: string;
  /** With `nodeIps`, as in `ClusterSpec`. */
  readonly announceWithoutQuorum?: boolean;
  readonly podTraffic?: 'routed' | 'tunneled';
  readonly serverPorts?: string;
  readonly cni?: 'none';
  /** In place of the addresses that the other fields imply for one host. */
  readonly network?: ClusterNetwork;
  /** Services (`kube-proxy`) and instances (`kubelet-node-2`) that do not run. */
  readonly without?: readonly string[];
  readonly api?: ApiChoices;
  /** As upstream's `--controllers`. */
  readonly controllers?: readonly string[];
  readonly terminatedPodGcThreshold?: number;
  readonly scheduler?: SchedulerChoices;
}

/** What a person may choose about the scheduler. */
export type SchedulerChoices = Pick<SchedulerSettings, 'config' | 'plugins'>;

/** What a person may choose about the API server. */
export type ApiChoices = Pick<
  ApiServerConfig,
  'runtimeConfig' | 'admission' | 'audit' | 'authentication' | 'authorization' | 'encryption'
>;

export const clusterCidr = '10.244.0.0/16';
/** For more simulated nodes than `clusterCidr` has ranges. */
const wideClusterCidr = '10.128.0.0/9';
/** How many /24, one for each node, `clusterCidr` has. */
const nodeRanges = 256;
export const serviceCidr = '10.96.0.0/12';
export const loadBalancerCidr = '10.243.1.0/24';
/** The API inside the cluster. */
export const apiServiceIp = '10.96.0.1';
/** The name server inside the cluster. */
const dnsServiceIp = '10.96.0.10';
/**
 * Where pods reach processes of the machine: the first node's end of the pod bridge. It exists only on this machine, so the address leads
 * nowhere else.
 */
export const gatewayIp = '10.244.0.1';
/** The addresses of a cluster whose nodes have the machine's network. */
export const clusterNetwork: ClusterNetwork = { clusterCidr, serviceCidr, gatewayIp };
const ipv6Network = { clusterCidr: 'fd00:10:244::/56', serviceCidr: 'fd00:10:96::/112', gatewayIp: 'fd00:10:244::1' };

/** The addresses of a cluster. A single node with real containers is the machine itself; several are hosts of their own. */
export function networkOf(
  {
    containers,
    nodes,
    dualStack,
    nodeIps,
    cni,
    addOns,
    ...choices
  }: Pick<ClusterShape, 'containers' | 'nodes' | 'dualStack' | 'nodeIps' | 'cni' | 'addOns'> & HostNetworkChoices,
  layout: ClusterLayout,
): ClusterNetwork {
  const network = { ...clusterNetwork, ...(dualStack && { ipv6: ipv6Network }), ...(cni && { cni }) };
  if (containers === 'simulated') {
    return {
      ...network,
      ...(nodes.length > nodeRanges && { clusterCidr: wideClusterCidr }),
      ...(addOns && { loadBalancerCidr }),
    };
  }
  if (nodeIps) return seenFrom({ ...network, loadBalancerCidr, ...betweenHosts(choices) }, nodeIps);
  if (nodes.length < 2) return { ...network, loadBalancerCidr };
  return {
    ...network,
    loadBalancerCidr,
    gatewayIp: machineIp,
    hosts: nodeHosts(nodes, layout, dualStack, cni),
    ...(dualStack && { ipv6: { ...ipv6Network, gatewayIp: machineIpv6 } }),
  };
}

type HostNetworkChoices = Pick<
  ClusterShape,
  'loadBalancerCidr' | 'announceWithoutQuorum' | 'podTraffic' | 'serverPorts'
>;

function betweenHosts(choices: HostNetworkChoices): Partial<ClusterNetwork> {
  const { loadBalancerCidr: pool, announceWithoutQuorum, podTraffic } = choices;
  const serverPorts = serverPortRange(choices.serverPorts);
  return {
    ...(pool !== undefined && { loadBalancerCidr: pool, announcesLoadBalancers: true }),
    ...(pool !== undefined && announceWithoutQuorum && { announcesWithoutQuorum: true }),
    spansMachines: true,
    ...(podTraffic === 'tunneled' && { alwaysTunnels: true }),
    ...(serverPorts && { serverPorts }),
  };
}

/** A network of several machines as the one with these addresses has it. */
export function seenFrom(network: ClusterNetwork, [ipv4 = '', ipv6 = '']: readonly string[]): ClusterNetwork {
  return { ...network, gatewayIp: ipv4, ...(network.ipv6 && { ipv6: { ...network.ipv6, gatewayIp: ipv6 } }) };
}

/** Names and addresses for which the API server's certificate holds. */
export function apiServerNames(): string[] {
  const service = [
    'kubernetes',
    'kubernetes.default',
    'kubernetes.default.svc',
    'kubernetes.default.svc.cluster.local',
  ];
  return ['localhost', '127.0.0.1', ...service, apiServiceIp, gatewayIp];
}

/** Names and addresses for which the certificate of storage's etcd API holds. */
export const etcdServerNames = ['localhost', '127.0.0.1'];

/** Where a node is reached that has the machine's network. */
export function nodeAddress({ containers }: Pick<ClusterShape, 'containers'>): string {
  return containers === 'runc' ? gatewayIp : '127.0.0.1';
}

/** All services of a cluster in the order in which they start: those of the cluster, then node by node. `more` are services beside Orrery's own. */
export function planCluster(
  shape: ClusterShape,
  layout: ClusterLayout,
  certificates: ClusterCertificates,
  more: readonly AnyService[] = [],
): ServicePlan[] {
  const all: readonly AnyService[] = [...builtInServices, ...more];
  const network = shape.network ?? { ...networkOf(shape, layout), ...nameServersOf(shape) };
  const cluster = {
    ...shape,
    network,
    layout: withExternalRuntime(layoutIn(network, layout), shape.runtimeSocket),
    certificates,
    apiRights: {
      ...apiRightsOf(all),
      ...certManagerRights(shape),
      ...(shape.containers === 'simulated' && { [simulatedRuntimeUser]: simulatedRuntimeApiRights }),
    },
  };
  const planned = shape.etcd === undefined ? cluster : { ...cluster, storageReplicas: 0 };
  const plans = [
    ...all.filter(({ perNode }) => !perNode).flatMap((service) => planInCluster(service, planned, shape)),
    ...shape.nodes.flatMap((node, index) =>
      all.filter(({ perNode }) => perNode).flatMap((service) => planOnNode(service, planned, node, index)),
    ),
  ];
  return shownInDashboard(leaveOut(shape.topology ? plans.map(behindLoadBalancer) : plans, shape.without ?? [], all));
}

/** The dashboard's settings depend on the rest of the plan. */
function shownInDashboard(plans: ServicePlan[]): ServicePlan[] {
  return plans.map((plan) => {
    if (plan.service !== 'dashboard') return plan;
    const units = plans.map(({ unit, service, instance }) => ({ unit, service, instance }));
    const hasHistory = plans.some(({ service }) => service === 'recorder');
    return { ...plan, settings: { ...plan.settings, units, hasHistory } };
  });
}

/** Throws `UsageError`. */
function leaveOut(plans: ServicePlan[], names: readonly string[], all: readonly AnyService[]): ServicePlan[] {
  const optional = all.map(({ name }) => name).filter((name) => name !== 'storage' && name !== 'apiserver');
  const wrong = names.find((name) => !optional.includes(plans.find(({ unit }) => unit === name)?.service ?? name));
  if (wrong !== undefined) {
    throw new UsageError(`--without takes ${optional.join(', ')} or an instance of them, not "${wrong}"`);
  }
  return plans.filter(({ service, unit }) => !names.includes(service) && !names.includes(unit));
}

/** The nodes that become Ready without a program from elsewhere. */
export function completeNodes({ nodes, without = [], cni }: Pick<ClusterShape, 'nodes' | 'without' | 'cni'>): string[] {
  if (cni === 'none') return [];
  // The controller manager gives a node its pod addresses.
  const needs = (node: string) => [
    'controller-manager',
    'controller-manager-1',
    ...['kubelet', 'container-runtime', 'pod-network'].flatMap((name) => [name, `${name}-${node}`]),
  ];
  return nodes.filter((node) => !needs(node).some((name) => without.includes(name)));
}

/** Real pods ask the cluster's own server, unless others are named. */
export function nameServersOf({
  clusterDns,
  containers,
}: Pick<ClusterShape, 'clusterDns' | 'containers'>): Pick<ClusterNetwork, 'clusterDns' | 'dnsServiceIp'> {
  if (clusterDns) return { clusterDns };
  return containers === 'runc' ? { clusterDns: [dnsServiceIp], dnsServiceIp } : {};
}

/** What each service may do in the API. Those of nodes have the rights of nodes. */
function apiRightsOf(all: readonly AnyService[]): Record<string, ApiRights> {
  return Object.fromEntries(
    all.flatMap(({ user, apiRights }) => (user !== undefined && apiRights !== undefined ? [[user, apiRights]] : [])),
  );
}

function planInCluster(service: AnyService, cluster: PlannedCluster, shape: ClusterShape): ServicePlan[] {
  const { name } = service;
  const wanted = service.replicas?.(cluster) ?? (shape.topology && builtInNamed(name)?.haReplicas) ?? 1;
  const replicas = shape.serverNumber ? Math.min(wanted, 1) : wanted;
  return Array.from({ length: replicas }, (_, index) => index).flatMap((index) => {
    const instance = `${name}-${shape.serverNumber ?? index + 1}`;
    const settings = settingsOf(service, seenByReplica(cluster, index), { instance, index, node: '' });
    if (settings === undefined) return [];
    return [
      planOf(service, { unit: instance, instance, role: name, settings: { ...choicesFor(name, shape), ...settings } }),
    ];
  });
}

export function planOnNode(
  service: AnyService,
  cluster: PlannedCluster,
  node: string,
  index = cluster.nodes.indexOf(node),
): ServicePlan[] {
  const { name } = service;
  const settings = settingsOf(service, cluster, { instance: node, index, node });
  if (settings === undefined) return [];
  return [planOf(service, { unit: `${name}-${node}`, instance: node, role: { service: name, node }, settings })];
}

function settingsOf(service: AnyService, cluster: PlannedCluster, instance: PlannedInstance): object | undefined {
  const settings = service.settings === undefined ? {} : (service.settings(cluster, instance) as object | undefined);
  const { tracing } = cluster;
  if (settings === undefined || service.tracing === undefined || tracing === undefined) return settings;
  return { tracing: service.name === 'apiserver' ? tracing : { endpoint: tracing.endpoint }, ...settings };
}

/** The types of the settings belong to the services; the plan only hands them on. */
function planOf(
  service: AnyService,
  plan: Omit<ServicePlan, 'service' | 'settings'> & { settings: object },
): ServicePlan {
  const isOwn = builtInNamed(service.name) === service;
  return { service: service.name, ...plan, ...(!isOwn && { definition: service }) } as ServicePlan;
}

/** What a person has chosen about a service. */
function choicesFor(service: string, shape: ClusterShape): object {
  const { api, etcd, scheduler, terminatedPodGcThreshold } = shape;
  const controllers = controllersOf(shape);
  if (service === 'controller-manager')
    return {
      ...(controllers && { controllers }),
      ...(terminatedPodGcThreshold !== undefined && { terminatedPodGcThreshold }),
    };
  if (service === 'scheduler') return { ...scheduler };
  if (service !== 'apiserver') return {};
  return { ...api, ...(etcd && { etcd }), ...(hasSimulatedMetrics(shape) && { simulatedMetrics: true }) };
}

/** With simulated pods, the API server does the work of metrics-server. */
function hasSimulatedMetrics({ containers, nodes, without = [] }: ClusterShape): boolean {
  const isLeftOut = without.includes('metrics-server') || without.includes('kubelet');
  return containers === 'simulated' && nodes.length > 0 && !isLeftOut;
}

/** With simulated pods, `*` includes the controllers that stand in for them: both with `addOns`, and that of certificates with local binaries. */
function controllersOf({
  controllers,
  containers,
  addOns,
  runsLocalBinaries,
}: ClusterShape): readonly string[] | undefined {
  const entries = controllers ?? ['*'];
  if (containers !== 'simulated' || !entries.includes('*')) return controllers;
  const added = [
    ...(addOns ? ['simulated-secret-controller'] : []),
    ...(addOns || runsLocalBinaries ? [certManagerAccount.controller] : []),
  ].filter((name) => !entries.includes(`-${name}`));
  return added.length > 0 ? [...entries, ...added] : controllers;
}

function certManagerRights(shape: ClusterShape): Record<string, ApiRights> {
  const { controller, user, rights } = certManagerAccount;
  return controllersOf(shape)?.includes(controller) ? { [user]: rights } : {};
}
