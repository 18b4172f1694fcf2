import { readTracingConfiguration } from '@orrery/apiserver';
import { type PlannedCluster, tracingTo } from '@orrery/service';
import type { ClusterSpec } from '../spec/cluster-spec.ts';
import { contentOf, nameOf } from '../spec-files/file-contents.driver.ts';
import { readingFrom } from '../spec-files/user-files.driver.ts';

/** From `--otlp-endpoint` and `--tracing-config-file`. With both, the file gives only the sampling rate. Throws `UsageError`. */
export function tracingChoice({ otlpEndpoint, tracingConfigFile: file }: ClusterSpec): Pick<PlannedCluster, 'tracing'> {
  const ofFlag = otlpEndpoint === undefined ? undefined : readingFrom('--otlp-endpoint', () => tracingTo(otlpEndpoint));
  if (file === undefined) return ofFlag ? { tracing: ofFlag } : {};
  const source = contentOf('tracingConfigFile', file);
  const ofFile = readingFrom(nameOf('tracingConfigFile', file), () => readTracingConfiguration(source));
  return { tracing: { ...ofFile, endpoint: otlpEndpoint ?? ofFile.endpoint } };
}
