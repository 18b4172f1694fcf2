import { checkTracingConfig, type TracingConfig, TracingConfigError } from '@orrery/service';
import { ConfigurationFields } from './configuration-fields.ts';

/** `tracing` of a `KubeletConfiguration`. Throws `ConfigurationError`. */
export function readTracing(configuration: Readonly<Record<string, unknown>> = {}): TracingConfig | undefined {
  const all = new ConfigurationFields(configuration);
  if (!all.has('tracing')) return undefined;
  const fields = all.object('tracing');
  const tracing = {
    endpoint: fields.text('endpoint'),
    samplingRatePerMillion: fields.integer('samplingRatePerMillion'),
  };
  try {
    checkTracingConfig(tracing);
  } catch (error) {
    if (!(error instanceof TracingConfigError)) throw error;
    all.refuse('tracing', error.message);
  }
  return tracing;
}
