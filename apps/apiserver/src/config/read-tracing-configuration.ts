import { TypeSchemas } from '@orrery/api';
import { checkTracingConfig, type TracingConfig } from '@orrery/service';
import { type ConfigurationKind, decodeConfiguration, parseConfiguration } from './decode-configuration.ts';

const typeName = 'apiserver.TracingConfiguration';
const expected: ConfigurationKind = {
  kind: 'TracingConfiguration',
  apiVersions: ['v1', 'v1beta1', 'v1alpha1'].map((version) => `apiserver.config.k8s.io/${version}`),
  typeName,
  types: TypeSchemas.of({
    [typeName]: { apiVersion: 'string', kind: 'string', endpoint: '*string', samplingRatePerMillion: '*integer:int32' },
  }),
  isStrict: true,
};

/** The file of upstream's `--tracing-config-file`. Throws `ConfigurationFault` and `TracingConfigError`. */
export function readTracingConfiguration(source: Uint8Array): TracingConfig {
  const { endpoint, samplingRatePerMillion } = decodeConfiguration<TracingConfig>(parseConfiguration(source), expected);
  checkTracingConfig({ endpoint, samplingRatePerMillion });
  return { endpoint, samplingRatePerMillion };
}
