import { readFile } from 'node:fs/promises';
import { decodeText } from '@orrery/runtime';
import type { RuncDriverConfig } from '../container-runtime.config.ts';
import { exists } from '../files/exists.driver.ts';

const fields = ['handlers', 'registries', 'cdiFolders'];

/** The configuration with what the user's file says. */
export async function withNodeOptions(config: RuncDriverConfig): Promise<RuncDriverConfig> {
  const path = config.optionsFile;
  if (path === undefined || !(await exists(path))) return config;
  try {
    const options = JSON.parse(decodeText(await readFile(path))) as object;
    for (const [name, value] of Object.entries(options)) {
      if (!fields.includes(name)) throw new Error(`"${name}" is none of ${fields.join(', ')}`);
      if (typeof value !== 'object') throw new Error(`"${name}" cannot be a ${typeof value}`);
    }
    return { ...config, ...options };
  } catch (cause) {
    throw new Error(`${path}: ${(cause as Error).message}`, { cause });
  }
}
