import { type ClusterSpec, specHeader } from '@orrery/cluster/basics';
import type { Call } from '../../command-line/command.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { requiredOptions } from '../../data-directory/record-file.driver.ts';
import { lastSpec, storedRelease } from '../../data-directory/stored-spec.driver.ts';
import { specText } from '../../options/spec-text.ts';

const redacted = 'REDACTED';

/** `orrery config view`. Files that are secret as a whole are shown by their paths. */
export async function view({ values, operands, terminal }: Call): Promise<void> {
  const cluster = chosenCluster(values, operands[0]);
  const options = requiredOptions(cluster);
  const { spec, problems } = await lastSpec(cluster, options, ({ isSecret }) => !isSecret);
  for (const problem of problems) terminal.warn(problem);
  // A stopped cluster may have been upgraded.
  const kubernetesVersion = storedRelease(cluster.root)?.kubernetesVersion ?? spec.kubernetesVersion;
  const shown = withoutSecrets({ ...spec, kubernetesVersion });
  terminal.result({ ...specHeader, ...shown }, specText(shown).trimEnd());
}

/** Other files may have the key of a scheduler extender, and any URL may have credentials. */
function withoutSecrets(spec: ClusterSpec): ClusterSpec {
  const redact = (name: string, value: unknown): unknown => {
    if (name === 'keyData') return redacted;
    if (typeof value !== 'string') return value;
    const shown = value.replace(/^([a-z]+:\/\/)[^/]*@/i, `$1${redacted}@`);
    return /^https?:/i.test(shown) ? shown.replace(/\?.*/s, `?${redacted}`) : shown;
  };
  return JSON.parse(JSON.stringify(spec, redact));
}
