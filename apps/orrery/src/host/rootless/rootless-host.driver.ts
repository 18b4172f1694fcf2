import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import type { RootlessHost } from '@orrery/runtime';
import { rootlessFacts } from '../rootless-facts.driver.ts';
import { idCount } from '../subordinate-ids.ts';

/** The highest ID in a user namespace of root. */
export const rootIdMax = 2 ** 32 - 3;

/** For the processes in a user namespace of `spawnInUserNamespace`. */
export function describeHost(socket: string, hasCgroups: boolean): RootlessHost {
  const { uids, gids } = rootlessFacts();
  const isRoot = process.getuid?.() === 0;
  return {
    socket,
    hasCgroups,
    uidMax: isRoot ? rootIdMax : idCount(uids),
    gidMax: isRoot ? rootIdMax : idCount(gids),
    imageCache: resolve(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'orrery', 'images'),
  };
}
