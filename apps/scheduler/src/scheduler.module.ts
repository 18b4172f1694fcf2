import type { DynamicModule } from '@nestjs/common';
import {
  ApiEventRecorder,
  type ClusterSource,
  clusterSource,
  createInformers,
  type EventRecorder,
  type Informers,
  LeaderElection,
} from '@orrery/client';
import {
  type CertificateHolder,
  clientMetrics,
  contextProviders,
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
import type { SchedulerConfiguration } from './configuration/configuration-types.ts';
import { makeProfiles } from './configuration/make-profiles.ts';
import { defaultConfiguration } from './configuration/read-configuration.ts';
import { shownConfiguration } from './configuration/shown-configuration.ts';
import { Extender } from './extender/extender.ts';
import { Extenders } from './extender/extenders.ts';
import { httpConnection } from './extender/http-connection.driver.ts';
import { SchedulerMetrics } from './metrics/scheduler-metrics.ts';
import { builtInPlugins } from './scheduler/plugins.ts';
import { Scheduler } from './scheduler/scheduler.ts';
import type { SchedulerConfig, SchedulerSettings } from './scheduler-config.ts';

class SchedulerModule {}

/** Starts the scheduler, alone or as one of several candidates. */
class SchedulerRunner implements HealthCheck, Leader, Measured, CertificateHolder<SchedulerSettings> {
  readonly checkName = 'scheduler';
  private readonly startup = new Startup();
  private readonly monitoring: Monitoring;

  constructor(
    private readonly scheduler: Scheduler,
    private readonly election: LeaderElection | undefined,
    private readonly informers: Informers,
    private readonly source: ClusterSource,
    readonly metrics: MetricsRegistry,
    { monitoring }: SchedulerConfig,
    configuration: SchedulerConfiguration,
  ) {
    const watched = { metrics, check: this, configuration: shownConfiguration(configuration), api: source.api };
    this.monitoring = new Monitoring(monitoring, watched, source.host);
  }

  health(): string | undefined {
    return this.informers.problem;
  }

  renewCertificates({ monitoring }: Pick<SchedulerSettings, 'monitoring'>): void {
    this.monitoring.renewCertificates(monitoring);
  }

  get isLeader(): boolean {
    return this.election?.leading ?? true;
  }

  async leaveLeadership(): Promise<void> {
    await this.election?.resign();
  }

  async onApplicationBootstrap(): Promise<void> {
    const { scheduler, election, source, startup } = this;
    const lead = (signal: AbortSignal): Promise<void> => scheduler.lead(signal);
    await startup.run({ stop: () => source.close() });
    await startup.run(this.monitoring);
    await startup.run(scheduler);
    if (election) await startup.run({ start: () => election.start(lead), stop: () => election.stop() });
    else void lead(startup.signal);
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.startup.stop();
  }
}

/** One recorder for each scheduler name. */
function recorders(make: (component: string) => EventRecorder): (schedulerName: string) => EventRecorder {
  const known = new Map<string, EventRecorder>();
  return (name) => {
    const recorder = known.get(name) ?? make(name);
    known.set(name, recorder);
    return recorder;
  };
}

function runner(config: SchedulerConfig, context: ServiceContext): SchedulerRunner {
  const { host, instance } = context;
  const configuration = configurationOf(config);
  const metrics = new MetricsRegistry();
  const { extenders, leaderElection, podInitialBackoffSeconds, podMaxBackoffSeconds } = configuration;
  const kubeconfig = config.kubeconfig ?? configuration.clientConnection.kubeconfig;
  const source = clusterSource(context, 'system:kube-scheduler', kubeconfig, clientMetrics(metrics, host.clock));
  const { api } = source;
  const informers = createInformers(source);
  const events = recorders((component) => new ApiEventRecorder(api, host, { component }));
  const profileContext = { informers, api, host, events };
  const scheduler = new Scheduler({
    profiles: makeProfiles(configuration, builtInPlugins, config.plugins ?? {}, profileContext),
    api,
    host,
    metrics: new SchedulerMetrics(metrics, host.clock),
    informers,
    events,
    extenders: new Extenders(
      extenders.map((extender) => new Extender(extender, httpConnection(extender))),
      host.logger,
    ),
    backOffMin: podInitialBackoffSeconds * 1_000,
    backOffMax: podMaxBackoffSeconds * 1_000,
  });
  const { resourceNamespace, resourceName, leaseDuration, renewDeadline, retryPeriod } = leaderElection;
  const lease = { namespace: resourceNamespace, name: resourceName };
  const election = { lease, identity: instance, leaseDuration, renewDeadline, retryPeriod };
  const isElected = config.leaderElect && leaderElection.leaderElect;
  const elected = isElected ? new LeaderElection(api, host, election) : undefined;
  if (elected) registerLeaderMetrics(metrics, resourceName, elected);
  registerProcessMetrics(metrics);
  return new SchedulerRunner(scheduler, elected, informers, source, metrics, config, configuration);
}

/** Without a file: upstream's defaults under the name of the settings. */
function configurationOf({ configuration, schedulerName }: SchedulerConfig): SchedulerConfiguration {
  if (configuration !== undefined) return configuration;
  if (schedulerName === undefined) return defaultConfiguration;
  return { ...defaultConfiguration, profiles: [{ schedulerName }] };
}

export function schedulerModule(config: SchedulerConfig, context: ServiceContext): DynamicModule {
  return {
    module: SchedulerModule,
    providers: [
      ...contextProviders(config, context),
      { provide: SchedulerRunner, useFactory: () => runner(config, context) },
    ],
  };
}
