import { releaseChoiceOf } from '@orrery/api/objects';
import { type BuiltInService, plannedMonitoring, serviceModule } from '@orrery/service';
import { readSettings } from './configuration/read-settings.driver.ts';
import type { SchedulerConfig, SchedulerSettings } from './scheduler-config.ts';

export type { NodeInfo, PodInfo } from './cluster-cache/node-info.ts';
export { readSchedulerConfiguration } from './configuration/read-configuration.ts';
export * from './framework/plugin.ts';
export * from './framework/wake-ups.ts';
export type { SchedulerConfig, SchedulerSettings } from './scheduler-config.ts';

/** Chooses nodes for pods. */
export const schedulerService: BuiltInService<SchedulerConfig, SchedulerSettings> = {
  name: 'scheduler',
  user: 'system:kube-scheduler',
  follows: 'everything',
  settings: (cluster) => ({
    leaderElect: true,
    ...releaseChoiceOf(cluster),
    ...plannedMonitoring(cluster, 'scheduler'),
  }),
  configure: readSettings,
  tracing: ({ tracing }) => tracing,
  module: serviceModule(async () => (await import('./scheduler.module.ts')).SchedulerModule),
  haReplicas: 2,
  restartsOnRestore: true,
  settingNames: {
    kubernetesVersion: true,
    featureGates: true,
    schedulerName: true,
    leaderElect: true,
    kubeconfig: true,
    config: true,
    plugins: true,
    tracing: true,
    monitoring: true,
  },
};
