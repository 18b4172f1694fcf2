import { dirname, resolve } from 'node:path';
import { isRecord } from '@orrery/api/objects';
import { UsageError } from '@orrery/cluster/basics';
import { readNodePolicy, readTracing, readUpkeepPolicy } from '@orrery/kubelet';
import type { PlannedCluster } from '@orrery/service';
import type { NodeOptions } from '../../cluster-options/up-options.ts';
import { firstDocumentOf } from '../../user-files/user-files.driver.ts';

/** Relative to the file, as upstream has it. */
const pathFields = ['staticPodPath', 'imageCredentialProviderConfig', 'imageCredentialProviderBinDir'];

/** The contents of `--kubelet-config`. Throws `UsageError`. */
export function kubeletChoice({ kubeletConfig: file }: NodeOptions): Pick<PlannedCluster, 'kubeletConfiguration'> {
  if (file === undefined) return {};
  const content = firstDocumentOf(file);
  if (!isRecord(content)) throw new UsageError(`${file} contains no KubeletConfiguration`);
  const { kind = 'KubeletConfiguration' } = content;
  if (kind !== 'KubeletConfiguration')
    throw new UsageError(`${file}: the first document must be a KubeletConfiguration, not ${JSON.stringify(kind)}`);
  const kubeletConfiguration = { ...content };
  for (const field of pathFields) {
    const path = content[field];
    if (typeof path === 'string' && path !== '') kubeletConfiguration[field] = resolve(dirname(file), path);
  }
  try {
    readNodePolicy(kubeletConfiguration);
    readUpkeepPolicy(kubeletConfiguration);
    readTracing(kubeletConfiguration);
  } catch (cause) {
    throw new UsageError(`${file}: ${(cause as Error).message}`, { cause });
  }
  return { kubeletConfiguration };
}
