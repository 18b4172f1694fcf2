import { hash } from 'node:crypto';
import { type ClusterSpec, fitToMode, services } from '@orrery/cluster';
import { fieldEntries, mapFields, withDefaults, withoutRedundant } from '@orrery/cluster/basics';
import { selfContained, withContents } from '@orrery/cluster/user-files';
import type { Admission } from './server-requests.ts';

/** The part of a server's specification that other servers copy, with the contents of its files. */
export type SharedSpec = Pick<Admission, 'spec' | 'paths' | 'warnings'>;

/** Throws `UsageError`. */
export function sharedSpecOf(own: ClusterSpec): SharedSpec {
  return { ...fitToMode('server', withoutOwnInstances(selfContained(own, '.'))), paths: reloadedPathsOf(own) };
}

/** For a joining server. It states the defaults too, because that host may have a release with other ones. Throws `UsageError`. */
export function offerOf(own: ClusterSpec): SharedSpec {
  return sharedSpecOf(withDefaults(own));
}

/** For `orrery status`, a digest of each field. The function reads the files that the API server reloads anew at each call. */
export function fieldDigests(own: ClusterSpec): () => Record<string, string> {
  const atStart = withContents(withoutOwnInstances(own), '.', ({ isReloaded }) => !isReloaded).spec;
  return () => {
    const now = withoutRedundant(withContents(atStart, '.').spec);
    const digests = fieldEntries.map(([field]) => [field, hash('sha256', canonical(now[field] ?? null)).slice(0, 16)]);
    return Object.fromEntries(digests);
  };
}

function withoutOwnInstances(own: ClusterSpec): ClusterSpec {
  return mapFields({ ...own, without: own.without?.filter((name) => !/-\d+$/.test(name) && !isNodeInstance(name)) });
}

function isNodeInstance(name: string): boolean {
  return Object.values(services).some((service) => service.perNode && name.startsWith(`${service.name}-`));
}

function reloadedPathsOf(spec: ClusterSpec): Admission['paths'] {
  const paths = fieldEntries.map(([field, { isReloaded }]) => [field, isReloaded && spec[field]] as const);
  return Object.fromEntries(paths.filter(([, path]) => typeof path === 'string'));
}

/** The order of a document's keys means nothing. That of its lists does, as of encryption keys. */
function canonical(value: unknown): string {
  return JSON.stringify(value, (_, part) =>
    part && typeof part === 'object' && !Array.isArray(part)
      ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)))
      : part,
  );
}
