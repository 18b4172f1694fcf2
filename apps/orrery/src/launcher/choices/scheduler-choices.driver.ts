import { resolve } from 'node:path';
import type { SchedulerChoices } from '@orrery/cluster';
import type { UpOptions } from '../../command-line/command-line.ts';

/** What a person chose for the scheduler, which reads the files itself: it may run in another folder. */
export function schedulerChoices({ schedulerConfig, schedulerPlugins = [] }: UpOptions): SchedulerChoices {
  const plugins = schedulerPlugins.map((text): [string, string] => {
    const [name = '', path = ''] = text.split(/=(.*)/s);
    return [name, resolve(path)];
  });
  return {
    ...(schedulerConfig && { config: resolve(schedulerConfig) }),
    ...(plugins.length > 0 && { plugins: Object.fromEntries(plugins) }),
  };
}
