import { usagePagePath } from '@orrery/api/metrics';
import { deepEqual, KubernetesRelease, missingGateWarnings } from '@orrery/api/objects';
import { timeLeft } from '@orrery/certificates';
import { type Host, type Milliseconds, WorkLoop } from '@orrery/runtime';
import { type CertificateHolder, type MetricsPages, type Startup, ZPages } from '@orrery/service';
import type { KubeletConfig, KubeletHttpsConfig } from './kubelet-config.ts';
import type { NodeBase } from './node-parts.ts';
import type { NodeContext } from './pod-workers/node-context.ts';
import type { PodWorkers } from './pod-workers/pod-workers.ts';
import type { Served } from './run-node.ts';
import { ClientAccess } from './server/client-access.ts';
import { KubeletApi } from './server/kubelet-api.ts';
import { kubeletConfiguration } from './server/kubelet-configuration.ts';
import type { KubeletServer } from './server/kubelet-server.driver.ts';
import { ServicePodLogs } from './server/service-pod-logs.ts';
import type { TlsFiles } from './server/tls-files.driver.ts';
import { registerNodeGauges } from './stats/kubelet-metrics.ts';
import { NodeStats } from './stats/node-stats.ts';
import { usagePage } from './stats/usage-page.ts';
import { UsageReader } from './stats/usage-reader.ts';
import { NodeLogFolder } from './volumes/node-log-folder.ts';

const tlsFilesInterval: Milliseconds = 10_000;
const servingCertificateTtl = {
  name: 'kubelet_certificate_manager_server_ttl_seconds',
  help: 'Time until the serving certificate expires',
};

/** The kubelet's own API: logs, exec, stats and metrics, over HTTPS where that is configured. */
export class NodeServer implements CertificateHolder<Pick<KubeletConfig, 'https'>>, MetricsPages {
  private https: KubeletHttpsConfig | undefined;
  private files: TlsFiles = {};
  private server: KubeletServer | undefined;
  private api: KubeletApi | undefined;

  constructor({ https }: KubeletConfig) {
    this.https = https;
  }

  renewCertificates({ https }: Pick<KubeletConfig, 'https'>): void {
    this.https = https && { ...https, ...this.files };
    if (this.https) this.server?.renewCertificates(this.https);
  }

  async readMetricsPage(path: string): Promise<string | undefined> {
    switch (path) {
      case '/metrics':
        return this.api?.metrics();
      case '/metrics/cadvisor':
        return this.api?.stats.cadvisor();
      case '/metrics/resource':
        return this.api?.stats.resources();
      case '/metrics/probes':
        return this.api?.stats.probes();
      case usagePagePath:
        return this.api?.stats.usage().then(usagePage);
      default:
        return undefined;
    }
  }

  async serve(
    { config, host, startup, api, cri, machine, facts, pods, metrics }: NodeBase,
    context: NodeContext,
    workers: PodWorkers,
  ): Promise<Served> {
    const source = {
      nodeName: config.nodeName,
      cri,
      clock: host.clock,
      logger: host.logger,
      machine,
      facts,
      lacksCgroups: machine.cgroups !== undefined && !context.cgroups.enforcesLimits,
      cgroupRoot: config.cgroupRoot,
      memoryCapacity: context.memoryCapacity,
      pods: () => kubeletApi.currentPods(),
    };
    const stats = new NodeStats(source, context.probeMetrics);
    metrics.defer(() =>
      registerNodeGauges(metrics, {
        nodeName: config.nodeName,
        pods: () => workers.inRuntime(),
        volumeStats: () => workers.list().flatMap(({ metadata }) => context.volumes.stats(metadata.uid)),
        volumes: () => context.volumes.counts(),
      }),
    );
    metrics.computed('gauge', servingCertificateTtl, () =>
      this.https ? [[[], timeLeft(this.https, (host.real ?? host).clock.now()) / 1000]] : [],
    );
    for (const warning of missingGateWarnings(Object.keys(config.configuration ?? {}))) host.logger.warn(warning);
    const configuration = kubeletConfiguration(config, Number(context.capacity.pods));
    const servicePods = new ServicePodLogs(pods.lister, config.serviceLogsFolder);
    const kubeletApi: KubeletApi = new KubeletApi(
      context,
      workers,
      stats,
      configuration,
      servicePods,
      config.tunnelsToPods,
    );
    this.api = kubeletApi;
    const access = new ClientAccess(api, host.clock, host.logger, config.nodeName);
    if (this.https && config.configuration) await this.watchTlsFiles(config, host, startup);
    const server = this.https && (await kubeletServer(this.https, kubeletApi, config, host, access));
    this.server = server;
    if (server) await startup.run(server);
    return { port: server?.port, usage: new UsageReader(source) };
  }

  private async watchTlsFiles({ configuration }: KubeletConfig, host: Host, startup: Startup): Promise<void> {
    const read = (await import('./server/tls-files.driver.ts')).tlsFileReader(configuration);
    if (!read) return;
    const load = async () => {
      const files = await read();
      if (deepEqual(files, this.files)) return true;
      this.files = files;
      this.renewCertificates({ https: this.https });
      return true;
    };
    await load();
    const options = { name: 'reloading TLS files', interval: tlsFilesInterval, retryDelay: tlsFilesInterval };
    await startup.run(new WorkLoop(load, options, (host.real ?? host).timers, host.logger));
  }
}

/** Loaded only where something listens. */
async function kubeletServer(
  https: KubeletHttpsConfig,
  api: KubeletApi,
  config: KubeletConfig,
  host: Host,
  access: ClientAccess,
): Promise<KubeletServer> {
  const { KubeletServer: Server } = await import('./server/kubelet-server.driver.ts');
  const { folder, podLogsFolder, networkNamespace, nodeName, nodeIp } = config;
  const flags = {
    address: https.bindAddress,
    port: https.port,
    'hostname-override': nodeName,
    'node-ip': nodeIp,
    'root-dir': folder,
  };
  const paths = ['/configz', '/healthz', '/metrics'];
  const zPages = new ZPages({ name: 'kubelet', release: KubernetesRelease.of(config), paths, flags }, host.clock);
  return new Server(https, api, new NodeLogFolder(folder, podLogsFolder), host, access, zPages, networkNamespace);
}
