import { readFileSync } from 'node:fs';
import { orElse } from '../or-else.ts';

/** What the processes of a cluster in a user namespace know of the host around it. */
export interface RootlessHost {
  /** Where the supervisor takes `CONNECT` requests for the host's loopback. No container has this path. */
  readonly socket: string;
  /** `/sys/fs/cgroup` is a delegated tree of the cluster's own. */
  readonly hasCgroups: boolean;
  /** The highest mapped IDs. */
  readonly uidMax: number;
  readonly gidMax: number;
  /** The directory in which the user's clusters share what they pull. */
  readonly imageCache: string;
}

/** Holds a `RootlessHost` as JSON. */
export const rootlessVariable = 'ORRERY_ROOTLESS_HOST';

/** `undefined` outside of a rootless cluster. */
export function rootlessHost(): RootlessHost | undefined {
  const text = process.env[rootlessVariable];
  return text ? JSON.parse(text) : undefined;
}

/** Also in a container of a rootless engine. The initial namespace maps every UID to itself, and a kernel without user namespaces has no map. */
export function isInUserNamespace(): boolean {
  return orElse(() => !readFileSync('/proc/self/uid_map', 'utf8').includes('4294967295'), false);
}

/** Why no process or file can have these IDs; `undefined` if it can. */
export function unmappedIdProblem(uid: number, ...gids: readonly number[]): string | undefined {
  const host = rootlessHost();
  if (!host) return undefined;
  const [kind, id, max] = uid > host.uidMax ? ['uid', uid, host.uidMax] : ['gid', Math.max(...gids), host.gidMax];
  if (id <= max) return undefined;
  return `${kind} ${id} is outside the subordinate range of this rootless cluster, 0 to ${max}: use a lower ID, or widen the range in /etc/sub${kind}`;
}
