import { TypeSchemas } from '../schema/type-schemas.ts';
import {
  existsIn,
  hasReached,
  type KubernetesVersion,
  typedVersion,
  type VersionRange,
} from '../version/versioned-fact.ts';
import { type FeatureGate, featureGates } from './feature-gates.ts';
import { releaseChanges } from './release-changes.ts';
import { chosenVersion, type ReleaseChoice } from './release-choice.ts';

/** A feature gate, or an entry of `releaseChanges`. */
export type Feature = keyof typeof featureGates | keyof typeof releaseChanges;

const gates: ReadonlyMap<string, FeatureGate> = new Map(Object.entries(featureGates));

/** A Kubernetes version with its feature gates: everything in which clusters of different versions differ. */
export class KubernetesRelease {
  /** Those without gates of their own, so that clusters share what is derived from them. */
  private static readonly plain = new Map<KubernetesVersion, KubernetesRelease>();
  readonly version: KubernetesVersion;
  readonly types: TypeSchemas;
  private readonly features = new Set<string>();

  private constructor(version: KubernetesVersion, settings: ReadonlyMap<string, boolean>) {
    this.version = version;
    this.types = TypeSchemas.ofVersion(version);
    for (const [name, gate] of gates) {
      const isOn = hasReached(version, gate.locked) || (settings.get(name) ?? hasReached(version, gate.on));
      if (isOn && existsIn(gate, version)) this.features.add(name);
    }
    for (const [name, change] of Object.entries<VersionRange>(releaseChanges)) {
      if (existsIn(change, version)) this.features.add(name);
    }
  }

  /** Throws `ReleaseChoiceError`. */
  static of(choice: ReleaseChoice = {}): KubernetesRelease {
    const [chosen, settings] = [chosenVersion(choice), choice.featureGates ?? {}];
    if (Object.keys(settings).length > 0) return new KubernetesRelease(chosen, new Map(Object.entries(settings)));
    return KubernetesRelease.plain.getOrInsertComputed(chosen, () => new KubernetesRelease(chosen, new Map()));
  }

  has(feature: Feature): boolean {
    return this.features.has(feature);
  }

  /** The first gate that is off, of those that a fact names. */
  disabledGate(names: string | undefined): string | undefined {
    return names?.split(',').find((name) => !this.features.has(name));
  }

  toJSON(): string {
    return this.version;
  }
}

export const defaultRelease = KubernetesRelease.of();

/** It has each token's API version, and each storage version. */
export const typedRelease = KubernetesRelease.of({ kubernetesVersion: typedVersion });

/** The release of the cluster that serves a resource. */
export function releaseOf({ release }: { readonly release?: KubernetesRelease | undefined }): KubernetesRelease {
  return release ?? defaultRelease;
}
