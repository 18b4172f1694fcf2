import type { ReleaseChoice } from '@orrery/api/objects';
import type { MonitoringConfig, TracingConfig } from '@orrery/service';
import type { SchedulerConfiguration } from './configuration/configuration-types.ts';
import type { PluginFactory } from './framework/plugin.ts';

/** What stands in the settings of a scheduler. */
export interface SchedulerSettings extends ReleaseChoice {
  /** Pods that name another scheduler are left alone. With a name of its own, its Lease is `kube-scheduler-NAME`. Default `default-scheduler`; `config` replaces it. */
  readonly schedulerName?: string;
  /** Only the holder of the Lease `kube-system/kube-scheduler` schedules. Without it there must be one scheduler only. */
  readonly leaderElect: boolean;
  /** Path of a kubeconfig: pods of that cluster, which may be any Kubernetes, are scheduled, over HTTPS. Default: the cluster that this service is part of. */
  readonly kubeconfig?: string;
  /** Path of a `KubeSchedulerConfiguration` as upstream's scheduler reads it, or the document itself. */
  readonly config?: string | object;
  /** Plugins of users: names, as `config` may use them, with the paths of modules whose default export is a `Plugin` class. */
  readonly plugins?: Readonly<Record<string, string>>;
  /** Exports spans over OTLP. Default: none are recorded. */
  readonly tracing?: TracingConfig;
  /** Serves `/metrics`, `/healthz` and `/configz`. Default: nothing listens. */
  readonly monitoring?: MonitoringConfig;
}

/** Configuration of one scheduler: its settings with the files read. */
export interface SchedulerConfig extends Omit<SchedulerSettings, 'config' | 'plugins'> {
  readonly configuration?: SchedulerConfiguration;
  readonly plugins?: Readonly<Record<string, PluginFactory>>;
}
