import { hash } from 'node:crypto';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';

/** A directory in the user's cache. */
export function cacheFolder(name: string): string {
  return resolve(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'orrery', name);
}

/** A path in that directory which is named after `content`, so that other versions and projects do not overwrite it. */
export function cachePathOf(name: string, content: unknown): string {
  return join(cacheFolder(name), hash('sha256', JSON.stringify(content)).slice(0, 12));
}
