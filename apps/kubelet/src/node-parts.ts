import { KubernetesRelease } from '@orrery/api/objects';
import { parseResolvConf } from '@orrery/api/routing';
import { ApiEventRecorder, type ClusterSource } from '@orrery/client';
import type { Cri } from '@orrery/cri';
import { MemoryPluginSockets, type PluginSockets } from '@orrery/grpc/plugins';
import type { Host } from '@orrery/runtime';
import { type MetricsRegistry, SavePause, type Startup } from '@orrery/service';
import { NodeRequests } from './admission/node-requests.ts';
import { cgroupDriverOf } from './cgroups/cgroup-driver.ts';
import { PodCgroups } from './cgroups/pod-cgroups.ts';
import type { NodePolicy } from './configuration/node-policy.ts';
import { PodRuntime } from './cri/pod-runtime.ts';
import { type Equipment, startEquipment } from './devices/start-equipment.ts';
import { PodEvents } from './events/pod-events.ts';
import { chooseExecution } from './execution/choose-execution.ts';
import type { KubeletConfig } from './kubelet-config.ts';
import { importedShapeOf } from './node/imported-shape.ts';
import { type Machine, type MachineFacts, simulatedMachine } from './node/machine.ts';
import { nodeAllocatable } from './node/node-allocatable.ts';
import { initialNodeState } from './node/node-state.ts';
import { nodeCapacity } from './node/node-status.ts';
import type { NodeCaches } from './node-caches.ts';
import { ContainerLogLinks } from './pod-workers/container-log-links.ts';
import type { NodeContext } from './pod-workers/node-context.ts';
import { SyncCauses } from './pod-workers/pod-cause.ts';
import type { SandboxSettings } from './pod-workers/sandbox-config.ts';
import { StatusWriter } from './pod-workers/status-writer.ts';
import type { ProbeNetwork } from './probes/probe-network.ts';
import { bytesOf } from './resources/resource-amount.ts';
import { kubeletDurations } from './stats/kubelet-durations.ts';
import { PodCounters } from './stats/pod-counters.ts';
import { ProbeMetrics } from './stats/probe-metrics.ts';
import { startUpkeep } from './upkeep/node-upkeep.ts';
import { CachedObjects } from './volumes/cached-objects.ts';
import { withNodeNames } from './volumes/hosts-file.ts';
import { NodeLogFolder } from './volumes/node-log-folder.ts';
import { PodFolders } from './volumes/pod-folders.ts';
import { PodVolumes } from './volumes/pod-volumes.ts';

/** What a kubelet has once it has reached its cluster and its runtime. */
export interface NodeBase extends NodeCaches {
  readonly config: KubeletConfig;
  readonly policy: NodePolicy;
  readonly host: Host;
  readonly startup: Startup;
  readonly api: ClusterSource['api'];
  readonly cri: Cri;
  /** Holds the counters of `/metrics`. */
  readonly metrics: MetricsRegistry;
  readonly runtimeVersion: { readonly name: string; readonly version: string };
  readonly machine: Machine;
  readonly facts: MachineFacts;
}

export interface NodeParts {
  readonly context: NodeContext;
  readonly equipment: Equipment;
  readonly upkeep: Awaited<ReturnType<typeof startUpkeep>>;
  readonly sockets: PluginSockets;
}

/** Starts what the workers of pods share. */
export async function startNodeParts(base: NodeBase): Promise<NodeParts> {
  const { config, policy, host, startup, api, services, node, cri, runtimeVersion, machine, facts } = base;
  const { nodeName } = config;
  const events = new PodEvents(new ApiEventRecorder(api, host, { component: 'kubelet', hostName: config.nodeName }));
  const imported = machine === simulatedMachine ? importedShapeOf(node.lister.list()[0]) : undefined;
  const capacity = imported?.capacity ?? nodeCapacity(facts, config.capacity, policy.maxPods);
  const allocatable = imported?.allocatable ?? nodeAllocatable(capacity, policy);
  const [driver, tree] = await Promise.all([cgroupDriverOf(cri, policy), machine.cgroups?.()]);
  const requests = new NodeRequests();
  const release = KubernetesRelease.of(config);
  const statuses = new StatusWriter(api, host.timers, host.logger, release);
  const objects = new CachedObjects(api, host.clock);
  const folders = new PodFolders(config.folder);
  const logFolder = new NodeLogFolder(config.folder, config.podLogsFolder);
  const logLinks = new ContainerLogLinks(logFolder, config.volumes, host.logger);
  await logLinks.restore(cri);
  const shared = {
    host,
    api,
    cri,
    events,
    folders,
    logFolder,
    objects,
    policy,
    state: initialNodeState(),
    volumeDriver: config.volumes,
  };
  const sockets = config.volumes.sockets ?? new MemoryPluginSockets();
  const equipment = await startEquipment(startup, { ...shared, machine, sockets, nodeName });
  const upkeep = await startUpkeep({ config, host, api, cri, events, objects, startup });
  const volumes = new PodVolumes(
    { ...shared, nodeName, node, driver: config.volumes, localVolumes: config.localVolumes, signal: startup.signal },
    base.metrics,
    imported !== undefined,
  );
  await startup.run(volumes);
  const durations = kubeletDurations(base.metrics, host.clock);
  const probeNetwork = config.probeNetwork ?? (await hostProbeNetwork(config));
  const context: NodeContext = {
    ...shared,
    release,
    runtime: new PodRuntime(cri),
    runtimeName: runtimeVersion.name,
    images: upkeep.puller,
    volumes,
    statuses,
    syncCauses: new SyncCauses(host, nodeName),
    ...chooseExecution(runtimeVersion.name, config, probeNetwork),
    savePause: new SavePause(host),
    probeMetrics: new ProbeMetrics(),
    counters: new PodCounters(base.metrics),
    durations,
    podLogs: config.podLogs,
    logLinks,
    sandbox: sandboxSettings(base, driver),
    nodeIp: config.nodeIp,
    nodeIpv6: config.nodeIpv6,
    hardware: equipment.hardware,
    claimedDevices: equipment.claimedDevices,
    requests,
    cgroups: new PodCgroups({
      tree,
      root: config.cgroupRoot,
      driver,
      policy,
      capacity,
      allocatable,
      requests,
      durations: durations.cgroups,
    }),
    imported,
    capacity,
    machineHosts: withNodeNames(facts.hosts, config.nodeAddresses),
    allocatable,
    memoryCapacity: bytesOf(capacity.memory ?? '0'),
    services: () => services.lister.list(),
  };
  return { context, equipment, upkeep, sockets };
}

function sandboxSettings({ config, policy, facts }: NodeBase, driver: NodePolicy['cgroupDriver']): SandboxSettings {
  return {
    podLogsFolder: config.podLogsFolder,
    nodeHostname: config.nodeName,
    cgroupRoot: config.cgroupRoot,
    cgroupDriver: driver,
    clusterDns: policy.clusterDns ?? config.clusterDns ?? [],
    clusterDomain: policy.clusterDomain ?? config.clusterDomain ?? 'cluster.local',
    machineDns: parseResolvConf(facts.resolvConf),
    skipsScopedNameservers: KubernetesRelease.of(config).has('podsSkipScopedNameservers'),
  };
}

async function hostProbeNetwork({ networkNamespace, probesFromNode }: KubeletConfig): Promise<ProbeNetwork> {
  const { HostProbeNetwork, nodeDialer } = await import('./probes/host-probe-network.driver.ts');
  return new HostProbeNetwork(nodeDialer(networkNamespace, probesFromNode));
}
