import { defaultKubernetesVersion, type KubernetesVersion, kubernetesVersions } from '@orrery/runtime';

export { defaultKubernetesVersion, type KubernetesVersion, kubernetesVersions };

/**
 * The TypeScript types, the tokens and the shape of stored objects follow this version, whatever the default is. Later ones rename types and make
 * fields optional without changing what they accept, which would break users' programs.
 */
export const typedVersion: KubernetesVersion = '1.36';

/** The first and the last version that has something. Absent: the oldest, and the newest. */
export interface VersionRange {
  readonly since?: KubernetesVersion;
  readonly until?: KubernetesVersion;
}

/** A fact as of its first version, and what each later version changes of it; `null` removes a property. */
export type Versioned<T> = T &
  VersionRange & { readonly changes?: Readonly<Partial<Record<KubernetesVersion, Readonly<Record<string, unknown>>>>> };

export function isBefore(version: KubernetesVersion, other: KubernetesVersion): boolean {
  return kubernetesVersions.indexOf(version) < kubernetesVersions.indexOf(other);
}

export function hasReached(version: KubernetesVersion, from: KubernetesVersion | undefined): boolean {
  return from !== undefined && !isBefore(version, from);
}

/** The version of the range that is closest to `version`. */
export function nearestIn({ since, until }: VersionRange, version: KubernetesVersion): KubernetesVersion {
  if (since !== undefined && isBefore(version, since)) return since;
  return until !== undefined && isBefore(until, version) ? until : version;
}

export function existsIn(range: VersionRange, version: KubernetesVersion): boolean {
  return nearestIn(range, version) === version;
}

/** The fact with the changes up to `version`. */
export function factIn<T extends object>(fact: Versioned<T>, version: KubernetesVersion): T & VersionRange {
  if (fact.changes === undefined) return fact;
  const { changes, ...result } = fact;
  for (const each of kubernetesVersions) if (!isBefore(version, each)) Object.assign(result, changes[each]);
  return Object.fromEntries(Object.entries(result).filter(([, value]) => value !== null)) as T;
}
