import {
  containerRuntimeProcess,
  LocalPods,
  RoutingWatch,
  type ServiceDiscovery,
  SimulatedNetwork,
  simulatedProbeNetwork,
  watchRouting,
} from '@orrery/container-runtime';
import { InProcessCriEndpoint } from '@orrery/cri';
import { MemoryPluginSockets, type PluginSockets } from '@orrery/grpc/plugins';
import {
  kubeletProcess,
  type NodeAssignment,
  SimulatedNodeVolumes,
  simulatedMachine,
  VolumeDirectory,
} from '@orrery/kubelet';
import {
  type AdjustableTime,
  adjustableHost,
  type Disk,
  type Host,
  holdTime,
  invariant,
  MemoryDisk,
  realTimerHost,
  VirtualTime,
} from '@orrery/runtime';
import {
  configured,
  loadCodeOf,
  type RunningService,
  type ServiceContext,
  type Startup,
  startService,
} from '@orrery/service';
import type { AnyBuiltInService } from '../cluster-plan/built-in-services.ts';
import { type AnyService, clusterDomainOf, type ServicePlan } from '../cluster-plan/service-plan.ts';
import { services } from '../services.ts';
import type { LauncherAccess } from './service-discovery.ts';

/** Up to this size, simulated nodes register step by step as upstream's do, which costs each four more writes. */
const unassignedNodesMax = 10;

/** What the services of one process share although they are services of their own. */
export class InProcessLinks {
  readonly simulatedNetwork = new SimulatedNetwork();
  readonly localPods: LocalPods = new LocalPods(this);
  /** Its owner stops it. */
  readonly routing: RoutingWatch;
  private readonly endpoints = new Map<string, InProcessCriEndpoint>();
  private readonly sockets = new Map<string, PluginSockets>();
  private readonly volumes = new Map<string, SimulatedNodeVolumes>();
  private readonly logDisks = new Map<string, Disk>();
  private assignments = new Map<string, NodeAssignment>();

  /** Without `launcher`, local pods cannot have namespaces, and each runtime watches the routing itself: a fault of one must not affect the others. */
  constructor(private readonly launcher?: () => LauncherAccess) {
    this.routing = new RoutingWatch(async (startup) => {
      invariant(launcher !== undefined, 'shared routing needs a launcher');
      const { plans, subjects, host, connect } = launcher();
      const bus = await startup.open(connect, (opened) => opened.close());
      return watchRouting({ bus, subjects, host: host() }, 'system:admin', clusterDomainOf(plans), startup);
    });
  }

  get sharedRouting(): RoutingWatch | undefined {
    return this.launcher && this.routing;
  }

  /** For the network of local pods. */
  async discover(startup: Startup, clusterDnsIp: string): Promise<ServiceDiscovery> {
    invariant(this.launcher !== undefined, 'local pods need a launcher');
    const { discoverServices } = await import('./service-discovery.ts');
    return discoverServices(this.launcher(), startup, clusterDnsIp);
  }

  /**
   * Lets the simulated nodes of a large new cluster register with their pod CIDRs. Call it once the API servers run. If it resolves with true, the
   * controller manager must start after the kubelets: it would assign those CIDRs to others, and a TTL for fewer nodes.
   */
  async assignNodes(host: Host): Promise<boolean> {
    const launcher = this.launcher?.();
    const nodes = (launcher?.plans ?? []).flatMap((plan) =>
      plan.service === 'kubelet' && isOfSimulatedNode(plan) ? plan.settings.nodeName : [],
    );
    if (!launcher || nodes.length <= unassignedNodesMax) return false;
    const { nodeAssignments } = await holdTime(host.timers, import('./node-assignments.ts'));
    this.assignments = await nodeAssignments(nodes, launcher, host);
    return this.assignments.size > 0;
  }

  /** Only for the first start of the node's kubelet. */
  takeAssignment(node: string): NodeAssignment | undefined {
    const assignment = this.assignments.get(node);
    this.assignments.delete(node);
    return assignment;
  }

  /** Where kubelet and runtime of a node meet. */
  endpoint(node: string): InProcessCriEndpoint {
    return this.endpoints.getOrInsertComputed(node, () => new InProcessCriEndpoint());
  }

  /** Where the kubelet of a simulated node and its plugins meet. */
  pluginSockets(node: string): PluginSockets {
    return this.sockets.getOrInsertComputed(node, () => new MemoryPluginSockets());
  }

  /** Logs and volumes of a simulated node: gone with its pods, hence with the process. */
  nodeDisk(node: string, folder: 'logs' | 'volumes'): Disk {
    if (folder === 'volumes') return this.nodeVolumes(node).memory;
    return this.logDisks.getOrInsertComputed(node, () => new MemoryDisk());
  }

  /** Undefined while the cluster cannot have local pods. */
  get volumeDirectory(): VolumeDirectory | undefined {
    const { directory } = this.localPods;
    return directory === undefined ? undefined : new VolumeDirectory(directory);
  }

  /** The volumes of a simulated node, including those of its local pods, which are on disk. */
  nodeVolumes(node: string): SimulatedNodeVolumes {
    return this.volumes.getOrInsertComputed(node, () => new SimulatedNodeVolumes(node, this.localPods));
  }
}

/** The host of a planned service in a cluster whose clock is `time`. */
export function hostInTime(plan: ServicePlan, host: Host, time: AdjustableTime | VirtualTime): Host {
  const service: AnyService = plan.definition ?? services[plan.service];
  if (time instanceof VirtualTime)
    return { ...host, clock: time, timers: service.hasRealTimers ? time.backgroundTimers() : time };
  const isReal = service.hasRealTimers || builtInOf(plan)?.servesRealContainers?.(plan.settings);
  return isReal ? realTimerHost(host, time) : adjustableHost(host, time);
}

function builtInOf(plan: ServicePlan): AnyBuiltInService | undefined {
  return plan.definition === undefined ? services[plan.service] : undefined;
}

/** Starts the planned service inside this process; `signal` as in `startService`. */
export async function launchInProcess(
  plan: ServicePlan,
  context: ServiceContext,
  links: InProcessLinks,
  facts: { processId: number; version: string },
  signal?: AbortSignal,
): Promise<RunningService> {
  const service: AnyService = plan.definition ?? services[plan.service];
  const config = await configOf(plan, service, context.host, links);
  return startService(service, config, context, { ...facts, inFleet: isOfSimulatedNode(plan) }, signal);
}

/** Loads what `launchInProcess` would load on first use. */
export function loadCodeOfPlan(plan: ServicePlan): Promise<void> {
  return loadCodeOf((plan.definition ?? services[plan.service]).module, isOfSimulatedNode(plan));
}

/** Whether it is one of Orrery's own services on a simulated node. */
export function isOfSimulatedNode(plan: ServicePlan): boolean {
  return builtInOf(plan)?.isOfSimulatedNode?.(plan.settings) ?? false;
}

/** Kubelet and runtime of a node reach each other without a socket here. */
function configOf(plan: ServicePlan, service: AnyService, host: Host, links: InProcessLinks): Promise<unknown> {
  switch (plan.service) {
    case 'container-runtime':
      return runtimeConfig(plan, host, links);
    case 'kubelet':
      return kubeletConfig(plan, host, links);
    case 'volume-provisioner': {
      const { simulated, nodeName } = plan.settings;
      const localData = () => links.volumeDirectory;
      return Promise.resolve({
        ...plan.settings,
        ...(simulated && { sockets: links.pluginSockets(nodeName), localData }),
      });
    }
    case 'log-collector': {
      const { simulated, nodeName } = plan.settings;
      return Promise.resolve({ ...plan.settings, ...(simulated && { podLogs: links.nodeDisk(nodeName, 'logs') }) });
    }
    case 'controller-manager':
      return configured(service, { ...plan.settings, localPods: links.localPods }, host);
    case 'apiserver':
      return configured(service, { sharesObjects: true, localPods: links.localPods, ...plan.settings }, host);
    default:
      return configured(service, plan.settings, host);
  }
}

async function runtimeConfig(
  plan: Extract<ServicePlan, { service: 'container-runtime' }>,
  host: Host,
  links: InProcessLinks,
) {
  const { nodeName, driver } = plan.settings;
  const config = await containerRuntimeProcess.configure(plan.settings, host);
  const endpoint = links.endpoint(nodeName).seenBy(host);
  if (driver.kind === 'runc') return { ...config, endpoint, driver: { ...driver, localPods: links.localPods } };
  const { simulatedNetwork: network, localPods } = links;
  const podLogs = links.nodeDisk(nodeName, 'logs');
  const localVolumes = links.nodeVolumes(nodeName);
  const podVolumes = localVolumes.disk;
  return {
    ...config,
    endpoint,
    driver: {
      ...driver,
      network,
      routingWatch: links.sharedRouting,
      podLogs,
      podVolumes,
      localPods,
      localVolumes,
    },
  };
}

async function kubeletConfig(plan: Extract<ServicePlan, { service: 'kubelet' }>, host: Host, links: InProcessLinks) {
  const { nodeName, folder, simulated } = plan.settings;
  const config = await kubeletProcess.configure(plan.settings, host);
  if (plan.settings.isRuntimeExternal) return config;
  const cri = links.endpoint(nodeName).seenBy(host);
  if (!simulated) return { ...config, cri, localPods: links.localPods };
  return {
    ...config,
    cri,
    podLogs: links.nodeDisk(nodeName, 'logs'),
    volumes: links.nodeVolumes(nodeName).driver(folder, links.pluginSockets(nodeName)),
    localVolumes: links.nodeVolumes(nodeName),
    localPods: links.localPods,
    machine: simulatedMachine,
    assignment: links.takeAssignment(nodeName),
    probeNetwork: simulatedProbeNetwork(links.simulatedNetwork),
  };
}
