import { Node, Pod, Service } from '@orrery/api/objects';
import type { Bus, Subjects } from '@orrery/bus';
import { ApiEventRecorder, clusterSource, createInformers, type Informers } from '@orrery/client';
import type { Cri } from '@orrery/cri';
import { MemoryPluginSockets } from '@orrery/grpc/plugins';
import type { Host } from '@orrery/runtime';
import { type CertificateHolder, type HealthCheck, Startup } from '@orrery/service';
import { cgroupDriverOf } from './cgroups/cgroup-driver.ts';
import { PodCgroups } from './cgroups/pod-cgroups.ts';
import { readNodePolicy } from './configuration/node-policy.ts';
import { PodRuntime } from './cri/pod-runtime.ts';
import { startEquipment } from './devices/start-equipment.ts';
import { PodEvents } from './events/pod-events.ts';
import { ConsumptionMeter } from './eviction/consumption-meter.ts';
import { Evictions } from './eviction/evictions.ts';
import type { KubeletConfig, KubeletHttpsConfig } from './kubelet-config.ts';
import { type Machine, simulatedMachine } from './node/machine.ts';
import { nodeAllocatable } from './node/node-allocatable.ts';
import { NodeLease } from './node/node-lease.ts';
import { NodeRegistration } from './node/node-registration.ts';
import { initialNodeState } from './node/node-state.ts';
import { nodeCapacity } from './node/node-status.ts';
import { PodCidrHandover } from './node/pod-cidr-handover.ts';
import { PluginWatcher } from './plugins/plugin-watcher.ts';
import { parseResolvConf } from './pod-workers/dns-config.ts';
import type { NodeContext } from './pod-workers/node-context.ts';
import { NodeRequests } from './pod-workers/node-requests.ts';
import { PodWorkers } from './pod-workers/pod-workers.ts';
import { StatusWriter } from './pod-workers/status-writer.ts';
import type { ProbeNetwork } from './probes/probe-network.ts';
import { withNodeSecurity } from './resources/node-security.ts';
import { bytesOf } from './resources/resource-amount.ts';
import { ClientAccess } from './server/client-access.ts';
import { KubeletApi } from './server/kubelet-api.ts';
import { kubeletConfiguration } from './server/kubelet-configuration.ts';
import type { KubeletServer } from './server/kubelet-server.driver.ts';
import { GracefulShutdown } from './shutdown/graceful-shutdown.ts';
import { logindNotice } from './shutdown/logind-notice.ts';
import { simulatedShutdownNotice } from './shutdown/shutdown-notice.ts';
import { NodeStats } from './stats/node-stats.ts';
import { ProbeMetrics } from './stats/probe-metrics.ts';
import { UsageReader } from './stats/usage-reader.ts';
import { startUpkeep } from './upkeep/node-upkeep.ts';
import { CachedObjects } from './volumes/cached-objects.ts';
import { PodFolders } from './volumes/pod-folders.ts';
import { PodVolumes } from './volumes/pod-volumes.ts';

const uninitializedTaint = {
  key: 'node.cloudprovider.kubernetes.io/uninitialized',
  value: 'true',
  effect: 'NoSchedule',
};

/** A node: everything that runs there, put together. Started once and stopped once. */
export class Kubelet implements HealthCheck, CertificateHolder<Pick<KubeletConfig, 'https'>> {
  readonly checkName = 'kubelet';
  private readonly startup = new Startup();
  private starting: Promise<void> | undefined;
  private hasStarted = false;
  private informers: Informers | undefined;
  private runtimeFailure: string | undefined;
  private kubeletApi: KubeletApi | undefined;
  private https: KubeletHttpsConfig | undefined;
  private server: KubeletServer | undefined;

  constructor(
    private readonly config: KubeletConfig,
    private readonly host: Host,
    private readonly bus: Bus,
    private readonly subjects: Subjects,
  ) {
    this.https = config.https;
  }

  /** Resolves when the node is registered and all its pods are looked after; rejects with `AbortedError` when it is stopped before. */
  start(): Promise<void> {
    this.starting ??= this.startParts();
    return this.starting;
  }

  /** May be called at any time, also after a start that has failed. */
  async stop(): Promise<void> {
    this.hasStarted = false;
    this.kubeletApi = undefined;
    await this.startup.stop();
  }

  health(): string | undefined {
    const problem = this.runtimeFailure ?? this.informers?.problem;
    return problem ?? (this.hasStarted ? undefined : 'the kubelet has not started');
  }

  renewCertificates({ https }: Pick<KubeletConfig, 'https'>): void {
    this.https = https;
    if (https) this.server?.renewCertificates(https);
  }

  /** What the HTTPS server serves; undefined before the start. */
  get api(): KubeletApi | undefined {
    return this.kubeletApi;
  }

  private async startParts(): Promise<void> {
    const { config, host, bus, subjects, startup } = this;
    const policy = readNodePolicy(config.configuration);
    const cluster = await startup.open(
      async () =>
        clusterSource(
          { bus, subjects, host, fieldManager: 'kubelet' },
          `system:node:${config.nodeName}`,
          config.kubeconfig,
        ),
      (opened) => opened.close(),
    );
    const { api } = cluster;
    const events = new PodEvents(new ApiEventRecorder(api, host, { component: 'kubelet', hostName: config.nodeName }));
    const informers = createInformers(cluster);
    this.informers = informers;
    const fieldSelector = `spec.nodeName=${config.nodeName}`;
    const pods = informers.for(Pod, { fieldSelector, route: config.nodeName });
    const services = informers.for(Service);
    const node = informers.for(Node, { fieldSelector: `metadata.name=${config.nodeName}` });
    const cri = await startup.open(
      async () => withNodeSecurity(await config.cri.connect(), config),
      (connection) => connection.close(),
    );
    const machine = config.machine ?? (await hostMachine(config.folder));
    const [runtimeVersion, facts] = await Promise.all([
      this.runtimeVersion(cri),
      machine.facts(),
      startup.run(informers),
    ]);
    const capacity = nodeCapacity(facts, config.capacity, policy.maxPods);
    const allocatable = nodeAllocatable(capacity, policy);
    const [driver, tree] = await Promise.all([cgroupDriverOf(cri, policy), machine.cgroups?.()]);
    const requests = new NodeRequests();
    const statuses = new StatusWriter(api, host.timers, host.logger);
    const objects = new CachedObjects(api, host.clock);
    const folders = new PodFolders(config.folder);
    const state = initialNodeState();
    const sockets = config.volumes.sockets ?? new MemoryPluginSockets();
    const equipment = await startEquipment(startup, {
      api,
      cri,
      events,
      folders,
      host,
      policy,
      state,
      machine,
      sockets,
      volumeDriver: config.volumes,
      nodeName: config.nodeName,
    });
    const upkeep = await startUpkeep({ config, host, cri, events, objects, startup });
    const volumes = new PodVolumes({
      host,
      api,
      events,
      nodeName: config.nodeName,
      node,
      driver: config.volumes,
      folders,
      objects,
      signal: startup.signal,
    });
    await startup.run(volumes);
    const context: NodeContext = {
      host,
      api,
      events,
      cri,
      runtime: new PodRuntime(cri),
      runtimeName: runtimeVersion.name,
      images: upkeep.puller,
      volumes,
      volumeDriver: config.volumes,
      folders,
      objects,
      statuses,
      probeNetwork: config.probeNetwork ?? (await hostProbeNetwork(config.networkNamespace)),
      probeMetrics: new ProbeMetrics(),
      podLogs: config.podLogs,
      sandbox: {
        podLogsFolder: config.podLogsFolder,
        nodeHostname: config.nodeName,
        cgroupRoot: config.cgroupRoot,
        cgroupDriver: driver,
        clusterDns: config.clusterDns ?? [],
        clusterDomain: config.clusterDomain ?? 'cluster.local',
        machineDns: parseResolvConf(facts.resolvConf),
      },
      nodeIp: config.nodeIp,
      nodeIpv6: config.nodeIpv6,
      policy,
      state,
      hardware: equipment.hardware,
      claimedDevices: equipment.claimedDevices,
      requests,
      cgroups: new PodCgroups({ tree, root: config.cgroupRoot, driver, policy, capacity, allocatable, requests }),
      machineHosts: facts.hosts,
      allocatable,
      memoryCapacity: bytesOf(capacity.memory ?? '0'),
      services: () => services.lister.list(),
    };
    config.shareServices?.(context.services);
    const workers = new PodWorkers(context, pods, node.lister, () => registration.refresh());
    const source = {
      nodeName: config.nodeName,
      cri,
      clock: host.clock,
      logger: host.logger,
      machine,
      facts,
      cgroupRoot: config.cgroupRoot,
      memoryCapacity: context.memoryCapacity,
      pods: () => kubeletApi.currentPods(),
    };
    const stats = new NodeStats(source, context.probeMetrics);
    const configuration = kubeletConfiguration(config, Number(capacity.pods));
    const kubeletApi: KubeletApi = new KubeletApi(context, workers, stats, configuration);
    const access = new ClientAccess(api, host.clock, host.logger, config.nodeName);
    const server = this.https && (await kubeletServer(this.https, kubeletApi, config, host, access));
    this.server = server;
    if (server) await startup.run(server);
    const registration: NodeRegistration = new NodeRegistration(host, api, cri, events, node.lister, {
      nodeName: config.nodeName,
      nodeIp: config.nodeIp,
      nodeIpv6: config.nodeIpv6,
      state: context.state,
      taints: [...policy.registerWithTaints, ...(config.hasCloudProvider ? [uninitializedTaint] : [])],
      labels: config.labels ?? {},
      facts,
      capacity,
      allocatable,
      runtimeVersion: `${runtimeVersion.name}://${runtimeVersion.version}`,
      kubeletPort: server?.port,
      statusIntervalMs: config.nodeStatusIntervalMs ?? 10_000,
      onRuntimeNotReady: () => podCidr.again(),
    });
    const lease = new NodeLease(host, api, config.nodeName, config.leaseIntervalMs ?? 10_000, () => registration.node);
    const podCidr: PodCidrHandover = new PodCidrHandover(node, cri, host.logger, () => registration.refresh());
    this.kubeletApi = kubeletApi;
    equipment.plugins.changed = () => {
      registration.refresh();
      for (const uid of context.hardware.holders()) workers.wake(uid);
    };
    await startup.run(podCidr);
    await Promise.all([startup.run(registration), startup.run(statuses), startup.run(workers)]);
    await startup.run(lease);
    const usage = new UsageReader(source);
    const meter = new ConsumptionMeter(context, machine, () => usage.read(), capacity);
    await startup.run(
      new Evictions(context, {
        meter,
        pods,
        workers,
        registration,
        removeUnusedImages: () => upkeep.collector.removeUnused(),
      }),
    );
    if (policy.shutdownStages.length > 0) {
      const notice =
        machine !== simulatedMachine && host.processes
          ? logindNotice(host.processes, host.logger)
          : simulatedShutdownNotice(node);
      await startup.run(new GracefulShutdown(context, workers, registration, notice));
    }
    await startup.run(
      new PluginWatcher(sockets, config.folder, host, {
        CSIPlugin: volumes.csiDrivers,
        DevicePlugin: equipment.plugins,
        DRAPlugin: equipment.drivers,
      }),
    );
    this.hasStarted = true;
  }

  /** Waits for a runtime that is not there yet: the services of a node start in any order. */
  private async runtimeVersion(cri: Cri): Promise<{ name: string; version: string }> {
    // Grows slowly, so that a runtime that is there is noticed soon: a tenth of the time that it took.
    for (let delay = 10; ; delay = Math.min(delay * 1.1, 500)) {
      try {
        const { runtimeName, runtimeVersion } = await cri.version({ version: '0.1.0' });
        this.runtimeFailure = undefined;
        return { name: runtimeName, version: runtimeVersion };
      } catch (error) {
        this.runtimeFailure = `the container runtime does not answer: ${error instanceof Error ? error.message : String(error)}`;
        this.host.logger.debug('runtime not reached', { error });
        await this.host.timers.sleep(delay, this.startup.signal);
      }
    }
  }
}

async function hostMachine(folder: string): Promise<Machine> {
  const { HostMachine } = await import('./node/host-machine.driver.ts');
  return new HostMachine(folder);
}

async function hostProbeNetwork(networkNamespace: string | undefined): Promise<ProbeNetwork> {
  const { HostProbeNetwork } = await import('./probes/host-probe-network.driver.ts');
  return new HostProbeNetwork(networkNamespace);
}

/** Loaded only where something listens. */
async function kubeletServer(
  https: KubeletHttpsConfig,
  api: KubeletApi,
  { podLogsFolder, networkNamespace }: KubeletConfig,
  host: Host,
  access: ClientAccess,
): Promise<KubeletServer> {
  const { KubeletServer: Server } = await import('./server/kubelet-server.driver.ts');
  return new Server(https, api, podLogsFolder, host, access, networkNamespace);
}
