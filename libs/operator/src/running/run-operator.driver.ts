import { HttpApiClient } from '@orrery/client';
import { checkOptionNames } from '@orrery/controller';
import { createLogger, holdTime, type Logger, systemHost } from '@orrery/runtime';
import { clientMetrics, MetricsRegistry, registerProcessMetrics, Startup } from '@orrery/service';
import { ports } from '../manifests/deployment-manifest.ts';
import type { Operator } from '../operator/operator.ts';
import { findCluster } from './find-cluster.driver.ts';
import {
  type Candidate,
  type ClusterConnection,
  LeadingControllers,
  type LeadingOptions,
} from './leading-controllers.ts';
import { listening } from './listening.driver.ts';
import { monitoringServer } from './monitoring-server.driver.ts';
import { OperatorError } from './operator-error.ts';
import { type HealthChecks, OperatorProbe } from './operator-probe.ts';
import type { SharedWebhooks } from './shared-webhooks.ts';

/** Options of `runOperator`. */
export interface RunOptions extends LeadingOptions {
  /** A path. Default: `$KUBECONFIG`, else the pod's service account, else `~/.kube/config`. */
  readonly kubeconfig?: string;
  /** A connection that is at hand, in the place of a kubeconfig: to an Orrery's bus, or to a test cluster. */
  readonly cluster?: ClusterConnection;
  /** For `/metrics`, `/healthz` and `/readyz`. Default: 8080 in a pod, none elsewhere, where it is on loopback. */
  readonly monitoringPort?: number;
  /** `/healthz` fails while one of them throws or returns false, and the kubelet then restarts the pod. */
  readonly healthChecks?: HealthChecks;
  /** The same for `/readyz`. A pod that is not ready gets no webhook requests. */
  readonly readyChecks?: HealthChecks;
  /** `/healthz` fails while a reconcile without a `timeout` has neither returned nor written for two minutes. Default true. */
  readonly restartWhenStuck?: boolean;
  /** Where webhooks are served outside of a pod; the same as for the manifests. */
  readonly webhookUrl?: string;
  /** Default: standard error, as JSON unless that is a terminal. With `cluster`, its host's logger is used. */
  readonly logger?: Logger;
}

const optionNames = [
  'kubeconfig',
  'cluster',
  'monitoringPort',
  'webhookUrl',
  'logger',
  'leaderElection',
  'lease',
  'healthChecks',
  'readyChecks',
  'restartWhenStuck',
  'tracer',
  'onProblem',
] satisfies (keyof RunOptions)[];

/** One instance of an operator. */
export interface RunningOperator {
  /** Whether this instance runs the reconcilers. */
  readonly leading: boolean;
  /** What it has counted (`text()`); takes counters of your own, too. */
  readonly metrics: MetricsRegistry;
  /** Ends its work and frees the Lease. May be called twice. */
  stop(): Promise<void>;
}

/** Runs an operator until SIGTERM, SIGINT or `stop`. Resolves when its reconcilers work, or another instance leads. */
export async function runOperator(operator: Operator, options: RunOptions = {}): Promise<RunningOperator> {
  const instance = new OperatorInstance(operator, options);
  await instance.start(['SIGTERM', 'SIGINT']);
  return instance;
}

/** Of an operator that runs as a service on the bus. API servers reach it at `address`. */
export type ServiceIdentity = Candidate & { readonly address: string; readonly webhooks?: SharedWebhooks };

/** The parts of a running operator: connection, webhooks, monitoring, reconcilers. */
export class OperatorInstance implements RunningOperator {
  readonly metrics = new MetricsRegistry();
  private readonly startup = new Startup();
  private readonly liveness: OperatorProbe;
  private readonly readiness: OperatorProbe;
  private controllers: LeadingControllers | undefined;

  constructor(
    private readonly operator: Operator,
    private readonly options: RunOptions,
    private readonly service?: ServiceIdentity,
  ) {
    checkOptionNames('runOperator', options, optionNames);
    this.liveness = new OperatorProbe(options.healthChecks);
    this.readiness = new OperatorProbe(options.readyChecks);
    if (operator?.user === undefined)
      throw new OperatorError('an operator is made by defineOperator({ name, reconcilers })');
  }

  get leading(): boolean {
    return this.controllers?.leading ?? false;
  }

  /** For `orrery status`: without reconcilers there is no election. */
  get isLeader(): boolean | undefined {
    return this.operator.reconcilers.length > 0 ? this.leading : undefined;
  }

  async leaveLeadership(): Promise<void> {
    await this.controllers?.leaveLeadership();
  }

  health(): string | undefined {
    return (
      this.controllers?.problem ?? this.fatalProblem ?? this.liveness.lastProblem() ?? this.readiness.lastProblem()
    );
  }

  private get fatalProblem(): string | undefined {
    const stuckRun = this.options.restartWhenStuck === false ? undefined : this.controllers?.stuckRun;
    const advice = 'if it may take that long, give its @Reconciler a timeout, or set restartWhenStuck: false';
    return this.controllers?.fatalProblem ?? (stuckRun && `${stuckRun} (${advice})`);
  }

  private probes() {
    // The caches may need the operator's own conversions, which only a ready pod is asked for.
    const whyNotReady = () => (this.operator.webhooks.length > 0 ? undefined : this.controllers?.problem);
    return new Map([
      ['/healthz', async () => this.fatalProblem ?? this.liveness.problem()],
      ['/readyz', async () => whyNotReady() ?? this.readiness.problem()],
      ['/readyz/controllers', async () => this.controllers?.blockage],
    ]);
  }

  /** A start that fails leaves nothing behind. */
  async start(stopSignals: readonly NodeJS.Signals[] = []): Promise<void> {
    const stop = () => void this.stop();
    try {
      for (const signal of stopSignals) {
        await this.startup.run({
          start: () => void process.once(signal, stop),
          stop: () => void process.off(signal, stop),
        });
      }
      await this.startParts();
    } catch (error) {
      const wasAsked = this.startup.signal.aborted;
      await this.stop();
      if (!wasAsked) throw error;
    }
  }

  stop(): Promise<void> {
    return this.startup.stop();
  }

  private async startParts(): Promise<void> {
    const { operator, options, startup, metrics } = this;
    const { cluster, inPod } = options.cluster ? { cluster: options.cluster, inPod: false } : await this.connect();
    const hasWebhooks = operator.webhooks.length > 0;
    if (hasWebhooks && this.service) {
      const { serveOwnWebhooks } = await holdTime(cluster.host.timers, import('./service-webhooks.driver.ts'));
      await serveOwnWebhooks(startup, operator, cluster, this.service.address, this.service.webhooks);
    } else if (hasWebhooks) {
      // Loaded only where there are webhooks, with all that makes certificates.
      const { serveWebhooks } = await import('./webhook-server.driver.ts');
      await serveWebhooks(startup, operator, cluster, this.webhookUrl(inPod));
    }
    const { monitoringPort = inPod ? ports.monitoring : undefined } = options;
    if (monitoringPort !== undefined) {
      registerProcessMetrics(metrics);
      const server = monitoringServer(metrics, this.probes());
      await startup.run(
        listening(server, monitoringPort, inPod ? undefined : '127.0.0.1', 'monitoringPort', cluster.host.death),
      );
    }
    this.controllers = new LeadingControllers(operator, cluster, { ...options, ...this.service }, metrics);
    await startup.run(this.controllers);
    cluster.host.logger.info('operator started', { operator: operator.name, leading: this.leading });
  }

  private async connect(): Promise<{ cluster: ClusterConnection; inPod: boolean }> {
    const { kubeconfig, logger = createLogger({ level: 'info', pretty: process.stderr.isTTY }) } = this.options;
    const access = findCluster(kubeconfig);
    const host = systemHost({ dataFolder: '.', logger });
    const observer = clientMetrics(this.metrics, host.clock);
    const api = new HttpApiClient(access, host.timers, { fieldManager: this.operator.name, observer });
    await this.startup.run({ stop: () => api.close() });
    return { cluster: { api, host }, inPod: access.inPod === true };
  }

  private webhookUrl(inPod: boolean): URL | undefined {
    const { webhookUrl } = this.options;
    if (inPod && webhookUrl === undefined) return undefined;
    const url = URL.parse(webhookUrl ?? '');
    if (url?.protocol === 'https:') return url;
    throw new OperatorError(
      `${this.operator.name} has webhooks and runs outside of a pod (give it and its manifests a "webhookUrl" such as https://127.0.0.1:9443)`,
    );
  }
}
