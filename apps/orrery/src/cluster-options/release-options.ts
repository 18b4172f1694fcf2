import { parseFeatureGates, parseKubernetesVersion, type ReleaseChoice, ReleaseChoiceError } from '@orrery/api/basics';
import { UsageError } from '@orrery/cluster/basics';
import type { Values } from '../command-line/command.ts';
import type { releaseFlags } from './release-flags.ts';

/** Only what was asked for, with the version as `1.35`. Throws `UsageError`. */
export function releaseOptions(values: Partial<Values<typeof releaseFlags>>): ReleaseChoice {
  const { 'kubernetes-version': version, 'feature-gates': gates = [] } = values;
  try {
    return {
      ...(version !== undefined && { kubernetesVersion: parseKubernetesVersion(version) }),
      ...(gates.length > 0 && { featureGates: parseFeatureGates(gates.join()) }),
    };
  } catch (cause) {
    throw cause instanceof ReleaseChoiceError ? new UsageError(cause.message, { cause }) : cause;
  }
}

export function releaseArguments({ kubernetesVersion, featureGates = {} }: ReleaseChoice): string[] {
  return [
    ...(kubernetesVersion === undefined ? [] : [`--kubernetes-version=${kubernetesVersion}`]),
    ...Object.entries(featureGates).map(([name, isOn]) => `--feature-gates=${name}=${isOn}`),
  ];
}
