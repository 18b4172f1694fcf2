import { readNodePolicy, readUpkeepPolicy } from '@orrery/kubelet';
import type { PlannedCluster } from '@orrery/service';
import { parseDocument } from 'yaml';
import type { NodeOptions } from '../command-line/up-options.ts';
import { UsageError } from '../command-line/usage-error.ts';
import { textOf } from './etcd-choice.driver.ts';

/** The contents of `--kubelet-config`. Throws `UsageError`. */
export function kubeletChoice({ kubeletConfig: file }: NodeOptions): Pick<PlannedCluster, 'kubeletConfiguration'> {
  if (file === undefined) return {};
  const document = parseDocument(textOf(file));
  const [fault] = document.errors;
  if (fault) throw new UsageError(`${file} is no YAML: ${fault.message}`);
  const content: unknown = document.toJS();
  if (typeof content !== 'object' || content === null || Array.isArray(content)) {
    throw new UsageError(`${file} holds no KubeletConfiguration`);
  }
  const kubeletConfiguration = content as Record<string, unknown>;
  try {
    readNodePolicy(kubeletConfiguration);
    readUpkeepPolicy(kubeletConfiguration);
  } catch (cause) {
    throw new UsageError(`${file}: ${(cause as Error).message}`, { cause });
  }
  return { kubeletConfiguration };
}
