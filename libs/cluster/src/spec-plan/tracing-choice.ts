import { readTracingConfiguration } from '@orrery/apiserver';
import { errorMessage } from '@orrery/runtime';
import { type PlannedCluster, tracingTo } from '@orrery/service';
import { UsageError } from '../cluster-plan/usage-error.ts';
import type { ClusterSpec } from '../spec/cluster-spec.ts';
import { contentOf, nameOf } from '../spec-files/file-contents.driver.ts';

/** From `--otlp-endpoint` and `--tracing-config-file`. With both, the file gives only the sampling rate. Throws `UsageError`. */
export function tracingChoice({ otlpEndpoint, tracingConfigFile: file }: ClusterSpec): Pick<PlannedCluster, 'tracing'> {
  const ofFlag = otlpEndpoint === undefined ? undefined : read('--otlp-endpoint', () => tracingTo(otlpEndpoint));
  if (file === undefined) return ofFlag ? { tracing: ofFlag } : {};
  const source = contentOf('tracingConfigFile', file);
  const ofFile = read(nameOf('tracingConfigFile', file), () => readTracingConfiguration(source));
  return { tracing: { ...ofFile, endpoint: otlpEndpoint ?? ofFile.endpoint } };
}

function read<T>(source: string, work: () => T): T {
  try {
    return work();
  } catch (cause) {
    throw new UsageError(`${source}: ${errorMessage(cause)}`, { cause });
  }
}
