import { defaultKubernetesVersion, type KubernetesVersion, kubernetesVersions } from '../version/versioned-fact.ts';

/** Which Kubernetes a cluster is. */
export interface ReleaseChoice {
  /** The Kubernetes version, such as `1.35`. Default: 1.36, with the fields of all its feature gates. */
  readonly kubernetesVersion?: string | undefined;
  /** As upstream's `--feature-gates`. Default: those of the version. */
  readonly featureGates?: Readonly<Record<string, boolean>> | undefined;
}

/** A version is unknown, or feature gates cannot be read. */
export class ReleaseChoiceError extends Error {
  override readonly name = 'ReleaseChoiceError';
}

/** Only the choice, of settings that have more. */
export function releaseChoiceOf({ kubernetesVersion, featureGates }: ReleaseChoice = {}): ReleaseChoice {
  return { ...(kubernetesVersion !== undefined && { kubernetesVersion }), ...(featureGates && { featureGates }) };
}

/** Throws `ReleaseChoiceError`. */
export function chosenVersion({ kubernetesVersion = defaultKubernetesVersion }: ReleaseChoice): KubernetesVersion {
  return parseKubernetesVersion(kubernetesVersion);
}

/** `1.35`, `v1.35`, `1.35.2` and `1.35.x` are all `1.35`. Throws `ReleaseChoiceError`. */
export function parseKubernetesVersion(text: string): KubernetesVersion {
  const [, minor] = /^v?(\d+\.\d+)(?:\.(?:\d+(?:[-+][\w.+-]+)?|x|\*))?$/i.exec(String(text).trim()) ?? [];
  const version = kubernetesVersions.find((known) => known === minor);
  if (version !== undefined) return version;
  const known = kubernetesVersions.join(', ');
  throw new ReleaseChoiceError(`unknown Kubernetes version ${JSON.stringify(text)}: the known ones are ${known}`);
}

/** Reads upstream's `A=true,kube:B=false`. Throws `ReleaseChoiceError`. */
export function parseFeatureGates(text: string): Record<string, boolean> {
  const settings = text.split(',').filter((setting) => setting.trim() !== '');
  return Object.fromEntries(settings.map(parseFeatureGate));
}

function parseFeatureGate(setting: string): [string, boolean] {
  const [, name, on] = /^\s*(?:(?:kube)?:)?([a-z][a-z0-9]*)\s*=\s*(?:(true|t|1)|false|f|0)\s*$/i.exec(setting) ?? [];
  if (name !== undefined) return [name, on !== undefined];
  throw new ReleaseChoiceError(`a feature gate is set as Name=true or Name=false, not as ${JSON.stringify(setting)}`);
}
