import { Node, Pod, Service } from '@orrery/api/objects';
import type { Bus, Subjects } from '@orrery/bus';
import { clusterSource, createInformers, type Informers } from '@orrery/client';
import type { Cri } from '@orrery/cri';
import { errorMessage, type Host } from '@orrery/runtime';
import { type CertificateHolder, type HealthCheck, MetricsRegistry, Startup } from '@orrery/service';
import { readNodePolicy } from './configuration/node-policy.ts';
import type { KubeletConfig, KubeletHttpsConfig } from './kubelet-config.ts';
import type { Machine } from './node/machine.ts';
import { type NodeBase, startNodeParts } from './node-parts.ts';
import type { NodeContext } from './pod-workers/node-context.ts';
import { PodWorkers } from './pod-workers/pod-workers.ts';
import { withNodeSecurity } from './resources/node-security.ts';
import { runNode, type Served } from './run-node.ts';
import { ClientAccess } from './server/client-access.ts';
import { KubeletApi } from './server/kubelet-api.ts';
import { kubeletConfiguration } from './server/kubelet-configuration.ts';
import type { KubeletServer } from './server/kubelet-server.driver.ts';
import { ServicePodLogs } from './server/service-pod-logs.ts';
import { NodeStats } from './stats/node-stats.ts';
import { withOperationCounters } from './stats/runtime-operations.ts';
import { UsageReader } from './stats/usage-reader.ts';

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
    const base = await this.connect();
    const parts = await startNodeParts(base);
    this.config.shareServices?.(parts.context.services);
    const workers = new PodWorkers(parts.context, base.pods, base.node.lister);
    await runNode(base, parts, workers, await this.serve(base, parts.context, workers));
    this.hasStarted = true;
  }

  /** Resolves when the cluster and the runtime have answered. */
  private async connect(): Promise<NodeBase> {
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
    const informers = createInformers(cluster);
    this.informers = informers;
    const fieldSelector = `spec.nodeName=${config.nodeName}`;
    const pods = informers.for(Pod, { fieldSelector, route: config.nodeName });
    const services = informers.for(Service);
    const node = informers.for(Node, {
      fieldSelector: `metadata.name=${config.nodeName}`,
      objectName: config.nodeName,
    });
    const metrics = new MetricsRegistry();
    const cri = await startup.open(
      async () => withNodeSecurity(withOperationCounters(await config.cri.connect(), metrics), config),
      (connection) => connection.close(),
    );
    const machine = config.machine ?? (await hostMachine(config));
    const [runtimeVersion, facts] = await Promise.all([
      this.runtimeVersion(cri),
      machine.facts(),
      startup.run(informers),
    ]);
    return {
      config,
      host,
      startup,
      policy,
      api: cluster.api,
      cri,
      metrics,
      machine,
      facts,
      runtimeVersion,
      pods,
      services,
      node,
    };
  }

  private async serve(
    { api, cri, machine, facts, pods }: NodeBase,
    context: NodeContext,
    workers: PodWorkers,
  ): Promise<Served> {
    const { config, host, startup } = this;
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
    const configuration = kubeletConfiguration(config, Number(context.capacity.pods));
    const servicePods = new ServicePodLogs(pods.lister, config.serviceLogsFolder);
    const kubeletApi: KubeletApi = new KubeletApi(context, workers, stats, configuration, servicePods);
    const access = new ClientAccess(api, host.clock, host.logger, config.nodeName);
    const server = this.https && (await kubeletServer(this.https, kubeletApi, config, host, access));
    this.server = server;
    if (server) await startup.run(server);
    this.kubeletApi = kubeletApi;
    return { port: server?.port, usage: new UsageReader(source) };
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
        this.runtimeFailure = `the container runtime does not answer: ${errorMessage(error)}`;
        this.host.logger.debug('runtime not reached', { error });
        await this.host.timers.sleep(delay, this.startup.signal);
      }
    }
  }
}

async function hostMachine({ folder, cri }: KubeletConfig): Promise<Machine> {
  const { HostMachine } = await import('./node/host-machine.driver.ts');
  return new HostMachine(folder, cri.path);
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
