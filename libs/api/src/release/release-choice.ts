import { parseKubernetesVersion } from '@orrery/runtime';
import { defaultKubernetesVersion, type KubernetesVersion } from '../version/versioned-fact.ts';

export { parseFeatureGates, parseKubernetesVersion, ReleaseChoiceError } from '@orrery/runtime';

/** Which Kubernetes a cluster is. */
export interface ReleaseChoice {
  /** The Kubernetes version, such as `1.35`. Default: 1.38. */
  readonly kubernetesVersion?: string | undefined;
  /** As upstream's `--feature-gates`. Default: those of the version. */
  readonly featureGates?: Readonly<Record<string, boolean>> | undefined;
}

/** Only the choice, of settings that have more. */
export function releaseChoiceOf({ kubernetesVersion, featureGates }: ReleaseChoice = {}): ReleaseChoice {
  return { ...(kubernetesVersion !== undefined && { kubernetesVersion }), ...(featureGates && { featureGates }) };
}

/** Throws `ReleaseChoiceError`. */
export function chosenVersion({ kubernetesVersion = defaultKubernetesVersion }: ReleaseChoice): KubernetesVersion {
  return parseKubernetesVersion(kubernetesVersion);
}
