import type { ResourceInfo } from '../resource/resource-table.ts';
import { hasReached } from '../version/versioned-fact.ts';
import { disabledFields } from './disabled-fields.ts';
import { type FeatureGate, featureGates } from './feature-gates.ts';
import { KubernetesRelease, releaseOf } from './kubernetes-release.ts';

/** `verdict` continues "Kubernetes 1.36 would". */
export function leniencyWarning({ version }: KubernetesRelease, verdict: string): string {
  return `Kubernetes ${version} would ${verdict}; this cluster accepts it because it names no version`;
}

/** One for each field that only a cluster without a version keeps, or that is kept without effect. */
export function keptFieldWarnings(info: ResourceInfo, object: object): string[] {
  const { reported } = releaseOf(info);
  if (!reported) return idleFieldWarnings(info, object);
  return disabledFields(reported, info.typeName, object).map(({ path, gate }) =>
    leniencyWarning(reported, `drop ${path}, since the feature gate ${gate} is off`),
  );
}

export function unservedWarning(info: ResourceInfo): string | undefined {
  const { reported } = releaseOf(info);
  const gate = reported?.disabledGate(info.gate);
  return (
    reported &&
    gate &&
    leniencyWarning(reported, `reject a request for ${info.resource}, since the feature gate ${gate} is off`)
  );
}

/** By version, without the default gates whose fields are only stored; `undefined` where it has none. */
const implemented = new Map<string, KubernetesRelease | undefined>();

function idleFieldWarnings(info: ResourceInfo, object: object): string[] {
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
