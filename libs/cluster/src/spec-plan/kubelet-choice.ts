import { dirname } from 'node:path';
import { isRecord } from '@orrery/api/objects';
import { readNodePolicy, readTracing, readUpkeepPolicy } from '@orrery/kubelet';
import type { PlannedCluster } from '@orrery/service';
import { UsageError } from '../cluster-plan/usage-error.ts';
import type { ClusterSpec } from '../spec/cluster-spec.ts';
import { anchored, nameOf } from '../spec-files/file-contents.driver.ts';
import { firstDocumentOf, readingFrom } from '../spec-files/user-files.driver.ts';

/** The contents of `--kubelet-config`. Throws `UsageError`. */
export function kubeletChoice({ kubeletConfig: source }: ClusterSpec): Pick<PlannedCluster, 'kubeletConfiguration'> {
  if (source === undefined) return {};
  const file = nameOf('kubeletConfig', source);
  const content = typeof source === 'string' ? firstDocumentOf(source) : source;
  if (!isRecord(content)) throw new UsageError(`${file} contains no KubeletConfiguration`);
  const { kind = 'KubeletConfiguration' } = content;
  if (kind !== 'KubeletConfiguration')
    throw new UsageError(`${file}: the first document must be a KubeletConfiguration, not ${JSON.stringify(kind)}`);
  const kubeletConfiguration = anchored('kubeletConfig', content, dirname(file));
  readingFrom(file, () => {
    readNodePolicy(kubeletConfiguration);
    readUpkeepPolicy(kubeletConfiguration);
    readTracing(kubeletConfiguration);
  });
  return { kubeletConfiguration };
}
