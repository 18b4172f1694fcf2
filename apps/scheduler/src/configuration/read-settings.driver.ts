import { readFileSync } from 'node:fs';
import type { SchedulerConfig, SchedulerSettings } from '../scheduler-config.ts';
import { loadPluginModules } from './plugin-modules.driver.ts';
import { readSchedulerConfiguration } from './read-configuration.ts';

/** Reads the files that the settings name. Throws `ConfigurationFault`, and what goes wrong with the files. */
export async function readSettings(settings: SchedulerSettings): Promise<SchedulerConfig> {
  const { config, plugins, ...others } = settings;
  return {
    ...others,
    ...(config !== undefined && {
      configuration: readSchedulerConfiguration(
        typeof config === 'string' ? readFileSync(config) : JSON.stringify(config),
      ),
    }),
    ...(plugins !== undefined && { plugins: await loadPluginModules(plugins) }),
  };
}
