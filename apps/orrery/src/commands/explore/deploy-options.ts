import { defaultKubernetesVersion } from '@orrery/api/basics';
import { UsageError } from '@orrery/cluster/basics';
import type { DeployOptions } from '@orrery/explore';
import type { Values } from '../../command-line/command.ts';
import { releaseOptions } from '../../options/up-options.ts';
import { type exploreFlags, imageFlagNames } from './explore-flags.ts';

/** Each of them asks for the operator's pod. */
const podFlagNames = ['deploy', 'deployment', 'values', 'set', 'run', 'run-env', 'run-mode'] as const;
/** How the operator and its operands run. A replay needs the same. */
export const deployFlagNames = [...podFlagNames, 'containers', ...imageFlagNames] as const;

/** `undefined`: the operator runs on the host. Throws `UsageError`. */
export async function deployOptionsOf(values: Values<typeof exploreFlags>): Promise<DeployOptions | undefined> {
  const { deploy: paths = [], deployment: named, values: files = [], set = [] } = values;
  const given = podFlagNames.flatMap((flag) => [values[flag] ?? []].flat().map(() => flag));
  if (paths.includes('none')) {
    if (given.length > 1)
      throw new UsageError(`--deploy none runs the operator on the host, so it takes no --${given[1]}`);
    return undefined;
  }
  const isRequired = given.length > 0;
  const choice = isRequired ? (await import('../image/run-choice.driver.ts')).runnableChoiceOf(values) : undefined;
  const kubernetesVersion = releaseOptions(values).kubernetesVersion ?? defaultKubernetesVersion;
  return {
    isRequired,
    paths,
    named,
    values: files,
    set,
    kubernetesVersion,
    mode: choice?.mode,
    operands: choice?.mappings ?? [],
  };
}
