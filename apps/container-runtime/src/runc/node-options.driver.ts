import { readFile } from 'node:fs/promises';
import { decodeText } from '@orrery/runtime';
import type { RuncDriverConfig } from '../container-runtime.config.ts';
import { exists } from '../files/exists.driver.ts';

const fieldTypes = new Map([
  ['handlers', 'object'],
  ['defaultHandler', 'string'],
  ['registries', 'object'],
  ['cdiFolders', 'object'],
]);

/** The configuration with what the user's file says. */
export async function withNodeOptions(config: RuncDriverConfig): Promise<RuncDriverConfig> {
  const path = config.optionsFile;
  if (path === undefined || !(await exists(path))) return config;
  return { ...config, ...(await readNodeOptions(path)) };
}

/** Rejects with an error that names the file. */
export async function readNodeOptions(path: string): Promise<Partial<RuncDriverConfig>> {
  try {
    const options = JSON.parse(decodeText(await readFile(path))) as object;
    for (const [name, value] of Object.entries(options)) {
      if (!fieldTypes.has(name)) throw new Error(`"${name}" is none of ${[...fieldTypes.keys()].join(', ')}`);
      if (typeof value !== fieldTypes.get(name)) throw new Error(`"${name}" cannot be a ${typeof value}`);
    }
    return options;
  } catch (cause) {
    throw new Error(`${path}: ${(cause as Error).message}`, { cause });
  }
}
