import { defaultRelease, type Feature, type KubernetesRelease } from './kubernetes-release.ts';

let current = defaultRelease;

/**
 * Runs defaulting or validation for a cluster of `release`, so that rules at any depth can call `isEnabled`. Clusters of several releases share a
 * process: `work` must be synchronous.
 */
export function inRelease<T>(release: KubernetesRelease, work: () => T): T {
  const outer = current;
  current = release;
  try {
    return work();
  } finally {
    current = outer;
  }
}

/** In the release of the enclosing `inRelease`, or else in the default one. */
export function isEnabled(feature: Feature): boolean {
  return current.has(feature);
}

/** The types of that release. */
export function currentTypes(): KubernetesRelease['types'] {
  return current.types;
}

export function currentRelease(): KubernetesRelease {
  return current;
}
