import type { ResourceInfo } from '../resource/resource-table.ts';
import { hasReached } from '../version/versioned-fact.ts';
import { disabledFields } from './disabled-fields.ts';
import { type FeatureGate, featureGates } from './feature-gates.ts';
import { KubernetesRelease, releaseOf } from './kubernetes-release.ts';

/** By version, without the default gates whose fields are only stored; `undefined` where it has none. */
const implemented = new Map<string, KubernetesRelease | undefined>();

/** One for each field that the version stores by default, but that has no effect here. */
export function idleFieldWarnings(info: ResourceInfo, object: object): string[] {
  const { version } = releaseOf(info);
  const isIdle = (gate: FeatureGate) => gate.isStoredOnly && hasReached(version, gate.on);
  if (!implemented.has(version)) {
    const off = Object.entries<FeatureGate>(featureGates).flatMap(([name, gate]) =>
      isIdle(gate) ? [[name, false]] : [],
    );
    implemented.set(
      version,
      off.length > 0
        ? KubernetesRelease.of({ kubernetesVersion: version, featureGates: Object.fromEntries(off) })
        : undefined,
    );
  }
  const release = implemented.get(version);
  return (release ? disabledFields(release, info.typeName, object) : [])
    .filter(({ gate }) => isIdle(featureGates[gate as keyof typeof featureGates]))
    .map(({ path, gate }) => `${path} is stored, but has no effect: Orrery lacks the feature gate ${gate}`);
}
