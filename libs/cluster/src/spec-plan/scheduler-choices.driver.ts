import { resolve } from 'node:path';
import type { SchedulerChoices } from '../cluster-plan/cluster-plan.ts';
import type { ClusterSpec } from '../spec/cluster-spec.ts';

/** What a person chose for the scheduler, which reads the files itself: it may run in another folder. */
export function schedulerChoices({ schedulerConfig, schedulerPlugins = [] }: ClusterSpec): SchedulerChoices {
  const plugins = schedulerPlugins.map((text): [string, string] => {
    const [name = '', path = ''] = text.split(/=(.*)/s);
    return [name, resolve(path)];
  });
  return {
    ...(schedulerConfig && {
      config: typeof schedulerConfig === 'string' ? resolve(schedulerConfig) : schedulerConfig,
    }),
    ...(plugins.length > 0 && { plugins: Object.fromEntries(plugins) }),
  };
}
