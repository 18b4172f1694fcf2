import { featureGateWarnings } from '@orrery/api/basics';
import { qualifiedResource } from '@orrery/api/objects';
import { type ApiOptions, servedTable, withoutAbsentApis } from '@orrery/cluster/runtime-config';

/** The options of a cluster at a later Kubernetes version, and what it loses there. */
export function releaseUpgrade(
  before: ApiOptions,
  kubernetesVersion: string,
): { options: ApiOptions; warnings: string[] } {
  const options = withoutAbsentApis({ ...before, kubernetesVersion });
  const removed = before.runtimeConfig?.filter((setting) => !options.runtimeConfig?.includes(setting)) ?? [];
  const kept = servedResources(options);
  const lost = [...servedResources(before)].filter((resource) => !kept.has(resource));
  const warnings = [
    ...removed.map(
      (setting) => `--runtime-config ${setting} no longer applies: Kubernetes ${kubernetesVersion} lacks that API`,
    ),
    ...lost.map((resource) => `${resource} are no longer served; their objects stay in storage`),
    ...featureGateWarnings(options),
  ];
  return { options, warnings };
}

function servedResources(options: ApiOptions): Set<string> {
  return new Set(servedTable(options).all().map(qualifiedResource));
}
