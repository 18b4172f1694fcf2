import { readTracingConfiguration } from '@orrery/apiserver';
import { UsageError } from '@orrery/cluster/basics';
import { errorMessage } from '@orrery/runtime';
import { type PlannedCluster, tracingTo } from '@orrery/service';
import type { UpOptions } from '../../cluster-options/up-options.ts';
import { bytesOf } from '../../user-files/user-files.driver.ts';

/** From `--otlp-endpoint` and `--tracing-config-file`. With both, the file gives only the sampling rate. Throws `UsageError`. */
export function tracingChoice(options: Pick<UpOptions, 'otlpEndpoint' | 'apiFiles'>): Pick<PlannedCluster, 'tracing'> {
  const { otlpEndpoint } = options;
  const file = options.apiFiles?.['tracing-config-file'];
  const ofFlag = otlpEndpoint === undefined ? undefined : read('--otlp-endpoint', () => tracingTo(otlpEndpoint));
  if (file === undefined) return ofFlag ? { tracing: ofFlag } : {};
  const source = bytesOf(file);
  const ofFile = read(file, () => readTracingConfiguration(source));
  return { tracing: { ...ofFile, endpoint: otlpEndpoint ?? ofFile.endpoint } };
}

function read<T>(source: string, work: () => T): T {
  try {
    return work();
  } catch (cause) {
    throw new UsageError(`${source}: ${errorMessage(cause)}`, { cause });
  }
}
