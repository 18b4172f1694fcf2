import { Module } from '@nestjs/common';
import { KubernetesRelease } from '@orrery/api/objects';
import { guardedBy } from '@orrery/client';
import { CONFIG, CONTEXT, HOST, Leadership, Manager, provide, provideClass, type Token, token } from '@orrery/service';
import type { SchedulerConfiguration } from './configuration/configuration-types.ts';
import { makeProfiles } from './configuration/make-profiles.ts';
import { defaultConfiguration } from './configuration/read-configuration.ts';
import { Extender } from './extender/extender.ts';
import { Extenders } from './extender/extenders.ts';
import { httpConnection } from './extender/http-connection.driver.ts';
import type { Profile } from './framework/profile.ts';
import { SchedulerMetrics } from './metrics/scheduler-metrics.ts';
import { type EventRecorders, eventRecorders } from './scheduler/event-recorders.ts';
import { builtInPlugins } from './scheduler/plugins.ts';
import { Scheduler } from './scheduler/scheduler.ts';
import type { SchedulerConfig } from './scheduler-config.ts';
import { SchedulerRunner } from './scheduler-runner.ts';

const SCHEDULER_CONFIG: Token<SchedulerConfig> = CONFIG;
/** The `KubeSchedulerConfiguration`. */
const CONFIGURATION = token<SchedulerConfiguration>('CONFIGURATION');
const EVENTS = token<EventRecorders>('EVENTS');
/** It sends no write while another instance may hold the Lease. */
const API = token<Manager['cluster']['api']>('API');
const PROFILES = token<Profile[]>('PROFILES');

/** One scheduler with its profiles and extenders. Every instance keeps its caches; only the leader binds pods. */
@Module({
  providers: [
    provide(CONFIGURATION, [SCHEDULER_CONFIG], configurationOf),
    provide(Manager, [CONTEXT, SCHEDULER_CONFIG, CONFIGURATION], (context, config, { clientConnection }) => {
      const { kubeconfig = clientConnection.kubeconfig, monitoring, plugins = {} } = config;
      // A user's plugin may change the pods and nodes that it gets.
      const sharesObjects = Object.keys(plugins).length === 0;
      return new Manager(context, {
        user: 'system:kube-scheduler',
        fieldManager: 'kube-scheduler',
        kubeconfig,
        monitoring,
        skipsUnserved: true,
        sharesObjects,
      });
    }),
    provide(
      Leadership,
      [SCHEDULER_CONFIG, CONFIGURATION, Manager],
      (config, { leaderElection, extenders }, manager) => {
        const {
          resourceNamespace: namespace,
          resourceName: name,
          leaseDuration,
          renewDeadline,
          retryPeriod,
        } = leaderElection;
        const leaderElect = config.leaderElect && leaderElection.leaderElect;
        // An extender binds with a client of its own, which is not fenced.
        const takesOverEarly = !extenders.some(({ bindVerb }) => bindVerb);
        const timing = { leaseDuration, renewDeadline, retryPeriod, takesOverEarly };
        return manager.leadership({ lease: { namespace, name }, leaderElect, ...timing });
      },
    ),
    provide(API, [Manager, Leadership], ({ cluster }, { lease }) => guardedBy(cluster.api, lease)),
    provide(EVENTS, [Manager, CONTEXT], ({ cluster }, { instance }) =>
      eventRecorders(cluster.api, cluster.host, instance),
    ),
    provide(
      PROFILES,
      [SCHEDULER_CONFIG, CONFIGURATION, Manager, API, EVENTS],
      ({ plugins = {}, ...config }, configuration, { cluster: { host }, informers }, api, events) =>
        makeProfiles(configuration, builtInPlugins(KubernetesRelease.of(config)), plugins, {
          informers,
          api,
          host,
          events,
        }),
    ),
    provide(
      Extenders,
      [CONFIGURATION, HOST],
      ({ extenders }, { logger }) =>
        new Extenders(
          extenders.map((extender) => new Extender(extender, httpConnection(extender))),
          logger,
        ),
    ),
    provide(SchedulerMetrics, [Manager, HOST], ({ metrics }, { clock }) => new SchedulerMetrics(metrics, clock)),
    provide(
      Scheduler,
      {
        config: SCHEDULER_CONFIG,
        configuration: CONFIGURATION,
        manager: Manager,
        api: API,
        host: HOST,
        profiles: PROFILES,
        events: EVENTS,
        extenders: Extenders,
        metrics: SchedulerMetrics,
      },
      ({ config, configuration, manager, ...parts }) =>
        new Scheduler({
          ...parts,
          release: KubernetesRelease.of(config),
          informers: manager.informers,
          backOffMin: configuration.podInitialBackoffSeconds * 1_000,
          backOffMax: configuration.podMaxBackoffSeconds * 1_000,
        }),
    ),
    provideClass(SchedulerRunner, [CONFIGURATION, Manager, Leadership, Scheduler, SCHEDULER_CONFIG]),
  ],
})
export class SchedulerModule {}

/** Without a file: upstream's defaults under the name of the settings. Under the usual Lease, a second scheduler would never lead. */
function configurationOf({ configuration, schedulerName }: SchedulerConfig): SchedulerConfiguration {
  if (configuration !== undefined) return configuration;
  if (schedulerName === undefined || schedulerName === 'default-scheduler') return defaultConfiguration;
  const leaderElection = { ...defaultConfiguration.leaderElection, resourceName: `kube-scheduler-${schedulerName}` };
  return { ...defaultConfiguration, leaderElection, profiles: [{ schedulerName }] };
}
