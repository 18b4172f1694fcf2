import { CertificateAuthority } from '@orrery/certificates';
import {
  type ApiObserver,
  type ClusterSource,
  clusterSource,
  type DynamicClient,
  type Informers,
  LeaderElection,
} from '@orrery/client';
import { ControllerMetrics, ControllerRuntime } from '@orrery/controller';
import { errorMessage } from '@orrery/runtime';
import {
  type CertificateHolder,
  clientMetrics,
  type HealthCheck,
  type Leader,
  type Measured,
  MetricsRegistry,
  Monitoring,
  registerLeaderMetrics,
  registerProcessMetrics,
  type ServiceContext,
  Startup,
} from '@orrery/service';
import type { ControllerManagerConfig } from '../config/controller-manager-config.ts';
import { shownConfiguration } from '../config/shown-configuration.ts';
import { ObjectGraph } from '../object-graph/object-graph.ts';
import { controllerUser, managerUser } from './controller-accounts.ts';
import { controllers } from './controllers.ts';
import { enabledControllers } from './enabled-controllers.ts';
import { queueNames } from './queue-names.ts';

const lease = { namespace: 'kube-system', name: 'kube-controller-manager' };

/** Runs the selected controllers while this instance leads. */
export class ControllerManager implements HealthCheck, Leader, Measured, CertificateHolder<ControllerManagerConfig> {
  readonly checkName = 'controllers';
  readonly metrics = new MetricsRegistry();
  private readonly controllerMetrics = new ControllerMetrics(this.metrics, queueNames);
  private readonly observer: ApiObserver;
  private readonly monitoring: Monitoring;
  private readonly source: ClusterSource;
  private readonly election: LeaderElection;
  private readonly names: readonly string[];
  private readonly startup = new Startup();
  private failure: string | undefined;
  private signingAuthority: CertificateAuthority | undefined;
  /** What the controllers know, while this instance leads. */
  private caches: Informers | undefined;
  /** Names of the controllers that run now. */
  private runningNames: readonly string[] = [];

  constructor(
    private readonly config: ControllerManagerConfig,
    private readonly context: ServiceContext,
  ) {
    const { host, instance } = context;
    this.observer = clientMetrics(this.metrics, host.clock);
    this.names = enabledControllers(config.controllers);
    this.source = clusterSource(context, managerUser, config.kubeconfig, this.observer);
    this.election = new LeaderElection(this.source.api, host, { lease, identity: instance });
    const configuration = shownConfiguration(config);
    const watched = { metrics: this.metrics, check: this, configuration, api: this.source.api };
    this.monitoring = new Monitoring(config.monitoring, watched, host);
    this.renewCertificates(config);
    this.registerMetrics();
  }

  async onApplicationBootstrap(): Promise<void> {
    const { election, source, startup } = this;
    const lead = (signal: AbortSignal) => this.lead(signal);
    await startup.run({ stop: () => source.close() });
    await startup.run(this.monitoring);
    if (this.config.leaderElect) {
      await startup.run({ start: () => election.start(lead), stop: () => election.stop() });
      return;
    }
    const alone = lead(startup.signal);
    await startup.run({ stop: () => alone });
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.startup.stop();
  }

  /** Controllers that run sign with the new authority from now on. */
  renewCertificates({
    clusterSigning,
    monitoring,
  }: Pick<ControllerManagerConfig, 'clusterSigning' | 'monitoring'>): void {
    this.monitoring.renewCertificates(monitoring);
    this.signingAuthority = clusterSigning && CertificateAuthority.load(clusterSigning, this.context.host.clock);
  }

  get isLeader(): boolean {
    return !this.config.leaderElect || this.election.leading;
  }

  leaveLeadership(): Promise<void> {
    return this.election.resign();
  }

  health(): string | undefined {
    return this.failure ?? this.caches?.problem;
  }

  /** One term of leading: fresh caches, all controllers, until `signal` aborts. */
  private async lead(signal: AbortSignal): Promise<void> {
    const from = this.source;
    const runtime = new ControllerRuntime(from, { metrics: this.controllerMetrics });
    const graph = new ObjectGraph(from);
    const signingAuthority = () => this.signingAuthority;
    for (const name of this.names) {
      const make = controllers[name];
      if (make === undefined) continue;
      const api = this.apiFor(name);
      runtime.register(
        (informers) =>
          make({ ...from, api, config: this.config, informers, graph, signingAuthority, metrics: this.metrics }),
        api,
      );
    }
    const aborted = new Promise<void>((resolve) => {
      if (signal.aborted) resolve();
      signal.addEventListener('abort', () => resolve());
    });
    this.caches = runtime.informers;
    // Each controller begins when it has what it needs; few need the graph.
    graph.start();
    const running = this.run(runtime, signal);
    await aborted;
    this.caches = undefined;
    this.runningNames = [];
    await Promise.all([runtime.stop(), graph.stop()]);
    await running;
  }

  private registerMetrics(): void {
    const { metrics, names, election, config } = this;
    metrics.computed(
      'gauge',
      {
        name: 'running_managed_controllers',
        help: 'Indicates where instances of a controller are currently running',
        labels: ['name', 'manager'],
      },
      () => names.map((name) => [[name, lease.name], this.runningNames.includes(name) ? 1 : 0]),
    );
    if (config.leaderElect) registerLeaderMetrics(metrics, lease.name, election);
    registerProcessMetrics(metrics);
  }

  /** Another cluster knows us by the kubeconfig alone. */
  private apiFor(name: string): DynamicClient {
    const { context, config, source } = this;
    return config.kubeconfig === undefined
      ? clusterSource(context, controllerUser(name), undefined, this.observer).api
      : source.api;
  }

  private async run(runtime: ControllerRuntime, signal: AbortSignal): Promise<void> {
    try {
      await runtime.start();
      this.failure = undefined;
      if (!signal.aborted) this.runningNames = this.names;
      this.context.host.logger.info('controllers started', { controllers: this.names });
    } catch (error) {
      if (!signal.aborted) this.failure = errorMessage(error);
    }
  }
}
