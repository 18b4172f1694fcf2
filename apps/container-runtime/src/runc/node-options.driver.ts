import { readFile } from 'node:fs/promises';
import { decodeText, type Logger } from '@orrery/runtime';
import type { RuncDriverConfig } from '../container-runtime.config.ts';
import { exists } from '../files/exists.driver.ts';
import { checkRegistries } from './registries-config.ts';

const fieldTypes = new Map([
  ['handlers', 'object'],
  ['defaultHandler', 'string'],
  ['registries', 'object'],
  ['cdiFolders', 'object'],
  ['enableSelinux', 'boolean'],
]);

/** The configuration with what the user's file says. */
export async function withNodeOptions(config: RuncDriverConfig, logger: Logger): Promise<RuncDriverConfig> {
  const path = config.optionsFile;
  if (path === undefined || !(await exists(path))) return config;
  const warn = (problem: string) => logger.warn('invalid option', { problem });
  return { ...config, ...(await readNodeOptions(path, warn)) };
}

/** Rejects with an error that names the file. `warn` gets a message for each wrong value that the runtime can do without. */
export async function readNodeOptions(
  path: string,
  warn: (problem: string) => void = () => undefined,
): Promise<Partial<RuncDriverConfig>> {
  try {
    const options = JSON.parse(decodeText(await readFile(path))) as Partial<RuncDriverConfig>;
    for (const [name, value] of Object.entries(options)) {
      if (!fieldTypes.has(name)) throw new Error(`"${name}" is none of ${[...fieldTypes.keys()].join(', ')}`);
      if (typeof value !== fieldTypes.get(name)) throw new Error(`"${name}" cannot be a ${typeof value}`);
    }
    const { registries, problems } = checkRegistries(options.registries ?? {});
    for (const problem of problems) warn(`${path}: ${problem}`);
    return options.registries ? { ...options, registries } : options;
  } catch (cause) {
    throw new Error(`${path}: ${(cause as Error).message}`, { cause });
  }
}
