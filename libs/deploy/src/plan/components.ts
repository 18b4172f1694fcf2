import { builtInServices, type UserService } from '@orrery/cluster';
import type { ClusterSpec, NatsUrl } from '@orrery/cluster/basics';
import { deployedPorts, type NodeAccess, ORRERY_VERSION, type ServiceDeployment } from '@orrery/service';

/** A part of a deployed cluster: one workload on Kubernetes. Images, manifests, chart and Compose file are made from this table. */
export interface Component extends ServiceDeployment {
  readonly name: string;
  /** The programs of one replica, each in a container from its own image. */
  readonly programs: readonly string[];
  /** Of its images. Left out: Orrery's version. */
  readonly tag?: string;
  /** A Service leads to this port of all replicas. */
  readonly webhookPort?: number;
  /** Runs only in clusters with such containers. Left out: wherever its service has settings. */
  readonly containers?: Choices['containers'];
  /** Runs only in this topology. Left out: in each. */
  readonly topology?: Choices['topology'];
  /** A replica for each node, with a file of its own. */
  readonly perNode?: boolean;
  /** Replicas in the topology `ha`; the components that have it are the control plane. Left out: one. */
  readonly haReplicas?: number;
}

export const ports = {
  bus: 4222,
  busRoutes: 6222,
  busMonitoring: 8222,
  busExporter: 7777,
  kubelet: 10_250,
  webhooks: 9443,
  ...deployedPorts,
};
export const configFolder = '/etc/orrery';
export const dataFolder = '/var/lib/orrery';
/** Where the services of real nodes meet: a folder of the outer machine, at this path in their containers. */
export const nodesFolder = '/var/lib/orrery-nodes';
export const userId = 65_532;
export const localRegistry = 'orrery.local';
/** Holds the network of a real node, so that each of its services can come and go alone. */
export const nodeHost = 'node-host';
/** Its servers have names of their own: `nats-cluster-1.nats-cluster`. */
export const brokerCluster = 'nats-cluster';

/** The names of storage's members, in the order in which they are added. */
export const possibleMembers = [1, 2, 3, 4, 5].map((number) => `storage-${number}`);
/** On the Secret with a component's live files; its value is the component's name. */
export const liveLabel = 'orrery.dev/live';

const broker = { programs: ['nats'], serves: { port: ports.bus, to: 'components' } } as const;
const eachNode = { perNode: true, isNumbered: true };
/** The kubelet's container comes first. Only `addOns` adds the volume provisioner. */
const simulatedNodePrograms = new Set([
  'kubelet',
  ...builtInServices.flatMap(({ name, isOfSimulatedNode }) =>
    isOfSimulatedNode && name !== 'volume-provisioner' ? name : [],
  ),
]);

export const components: readonly Component[] = [
  { name: 'nats', ...broker, topology: 'dev', haReplicas: 1 },
  { name: brokerCluster, ...broker, topology: 'ha', haReplicas: 3, isNumbered: true, isDurable: true },
  ...builtInServices.map(
    ({ name, perNode, haReplicas, deployment }): Component => ({
      name,
      programs: [name],
      ...(perNode && { ...eachNode, containers: 'runc', onNode: { rights: [] } }),
      haReplicas,
      ...deployment,
    }),
  ),
  {
    name: nodeHost,
    programs: [nodeHost],
    ...eachNode,
    containers: 'runc',
    serves: { to: 'components' },
    onNode: { rights: 'privileged', sharesMounts: true },
    tools: ['mount', 'umount', 'unshare'],
  },
  {
    name: 'node',
    programs: [...simulatedNodePrograms],
    ...eachNode,
    containers: 'simulated',
    serves: { to: 'apiserver' },
  },
];

export function controlPlaneOf(topology: Choices['topology']): Component[] {
  return components.filter((one) => one.haReplicas !== undefined && (one.topology ?? topology) === topology);
}

/** What a person chooses about a deployment. */
export interface Choices {
  readonly topology: 'dev' | 'ha';
  readonly containers: 'runc' | 'simulated';
  readonly nodes: number;
  /** Further nodes that have credentials, and start when their workloads are scaled. */
  readonly spareNodes: number;
  readonly namespace: string;
  /** Where clients reach the API. */
  readonly server: URL;
  /** Host and path in front of the images' names. */
  readonly registry: string;
  /** The folder of the outer machine that real nodes see as `nodesFolder`. */
  readonly nodeFolder: string;
  /** The user's own NATS. Left out: the deployment has its own servers. */
  readonly nats?: NatsUrl;
  readonly services: readonly DeployedService[];
  /** The components' configuration, with the contents of its files. */
  readonly spec: ClusterSpec;
  /** Simulated nodes have what those of `orrery up` have. See `PlannedCluster`. */
  readonly addOns: boolean;
}

/** A user's service, from `--service`. */
export interface DeployedService {
  readonly definition: UserService;
  readonly component: Component;
  /** The one file of its program. Left out: its image has the files of its project. */
  readonly bundle?: string;
}

/** A user's service emits or consumes events. */
export function hasEvents({ services }: Choices): boolean {
  return services.some(({ definition }) => definition.streams?.length);
}

/** Orrery's components, and the user's. */
export function componentsOf(choices: Choices): Component[] {
  // The registry log can be written again, but users' events cannot.
  const own = components.map((one) => (hasEvents(choices) && one.name === 'nats' ? { ...one, isDurable: true } : one));
  const fitted = choices.addOns && choices.containers === 'simulated' ? own.map(withSimulatedAddOns) : own;
  return [...fitted, ...choices.services.map(({ component }) => component)];
}

/** Simulated nodes provision volumes, and the ingress controller only publishes addresses. */
function withSimulatedAddOns(component: Component): Component {
  if (component.name === 'node') return { ...component, programs: [...component.programs, 'volume-provisioner'] };
  return component.name === 'ingress-controller' ? { ...component, onNode: undefined } : component;
}

/** Those that belong to the chosen topology, broker and kind of containers. */
export function chosenComponents(choices: Choices): Component[] {
  return componentsOf(choices).filter(
    ({ programs, containers = choices.containers, topology = choices.topology }) =>
      containers === choices.containers &&
      topology === choices.topology &&
      !(choices.nats && programs.includes('nats')),
  );
}

/** Names of a component's replicas, where they are numbered or run by Compose. */
export function replicasOf(name: string, { topology, nodes }: Pick<Choices, 'topology' | 'nodes'>): string[] {
  const { haReplicas = 1, perNode } = components.find((component) => component.name === name) ?? {};
  const usual = topology === 'ha' ? haReplicas : 1;
  return Array.from({ length: perNode ? nodes : usual }, (_, index) => `${name}-${index + 1}`);
}

/** With the spare ones. */
export function nodesOf({ topology, nodes, spareNodes }: Choices): string[] {
  return replicasOf('node', { topology, nodes: nodes + spareNodes });
}

/** The names by which services reach the servers of the broker. */
export function brokerHostsOf(choices: Choices): string[] {
  if (choices.topology === 'dev') return ['nats'];
  return replicasOf(brokerCluster, choices).map((replica) => `${replica}.${brokerCluster}`);
}

export function imageOf(program: string, registry = localRegistry, tag: string = ORRERY_VERSION): string {
  return `${registry}/${program}:${tag}`;
}

/** Programs that share a network, in one pod or on one node, have ports of their own. */
export function portsOf(component: Component, program: string): { probePort: number; metricsPort: number } {
  const { onNode, programs } = component;
  // On a node, away from the ports that pods with `hostNetwork` like to take.
  const probePort = onNode
    ? 18_080 + components.filter((other) => other.onNode).indexOf(component)
    : 8080 + programs.indexOf(program);
  return { probePort, metricsPort: probePort + 1000 };
}

/** Whether it runs services, which have settings, probes and metrics. */
export function runsServices({ programs }: Component): boolean {
  return programs.every((program) => program !== 'nats' && program !== nodeHost);
}

/** A program's file in `configFolder`. Nodes have credentials of their own; other replicas share a file. */
export function configFileOf({ perNode }: Component, program: string, node: string): string {
  if (program === 'nats') return 'nats.conf';
  return perNode ? `${program}-${node}.json` : `${program}.json`;
}

export function liveSecretOf(component: string): string {
  return `${component}-live`;
}

export function programFileOf(program: string): string {
  return `/opt/orrery/apps/orrery/dist/programs/${program}.js`;
}

/** How a program of a replica on `node` is started: `command` in place of the image's entry point, and `args`. */
export function commandOf(component: Component, program: string, node: string): { command?: string[]; args: string[] } {
  if (program === nodeHost) return { args: [node] };
  const args = [`${configFolder}/${configFileOf(component, program, node)}`];
  if (!component.onNode) return { args };
  const user = component.onNode.rights === 'none' ? userId : 0;
  const relayed = Object.values(portsOf(component, program)).join(' ');
  return { command: ['on-node', node, String(user), relayed, 'node', programFileOf(program)], args };
}

/** What root needs in a container that is not privileged. */
export function capabilitiesOf({ rights }: NodeAccess): string[] {
  return ['SYS_ADMIN', ...(typeof rights === 'string' ? ['SETUID', 'SETGID', 'KILL'] : rights)];
}
