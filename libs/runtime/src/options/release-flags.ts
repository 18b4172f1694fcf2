/** The values of `--kubernetes-version` and `--feature-gates`. Every command loads these, and none of `@orrery/api`. */

/** The Kubernetes versions that a cluster can serve, oldest first. `npm run api-facts` reads the API of each. */
export const kubernetesVersions = ['1.33', '1.34', '1.35', '1.36', '1.37', '1.38'] as const;

export type KubernetesVersion = (typeof kubernetesVersions)[number];

/** The version that upstream's conformance suite has judged. */
export const defaultKubernetesVersion: KubernetesVersion = '1.38';

/** A version is unknown, or feature gates cannot be read. */
export class ReleaseChoiceError extends Error {
  override readonly name = 'ReleaseChoiceError';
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
