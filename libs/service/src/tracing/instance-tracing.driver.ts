import { SystemClock, SystemTimers, systemRandom } from '@orrery/runtime';
import { MetricsRegistry } from '../metrics/metrics-registry.ts';
import type { ServiceContext } from '../service.ts';
import { ORRERY_VERSION } from '../version.ts';
import { CausalSpans } from './causal-spans.ts';
import { OtlpGrpc } from './otlp-grpc.driver.ts';
import { OtlpHttp } from './otlp-http.driver.ts';
import { SpanExporter } from './span-exporter.ts';
import { checkTracingConfig, type TracingConfig } from './tracing-config.ts';

/**
 * The spans of a service instance, and their export. Spans have the host's IDs. The receiver is outside any simulation, so spans have real times, and the
 * export real timers: in virtual time it neither waits for the cluster nor changes its history.
 */
export class InstanceTracing {
  /** What the service gets: its host has `spans`. */
  readonly context: ServiceContext;
  private readonly exporter: SpanExporter;

  /** Throws `TracingConfigError`. */
  constructor(config: TracingConfig, service: string, context: ServiceContext) {
    const { host, subjects, instance, metrics = new MetricsRegistry() } = context;
    const { endpoint, samplingRatePerMillion } = checkTracingConfig(config);
    const resource = {
      'service.name': service,
      'service.namespace': 'orrery',
      'service.instance.id': instance,
      'service.version': ORRERY_VERSION,
      'k8s.cluster.name': subjects.cluster,
    };
    const transport = new (endpoint.protocol === 'grpc' ? OtlpGrpc : OtlpHttp)(endpoint.url);
    const logger = host.logger.child({ otlpEndpoint: config.endpoint });
    const outside = { timers: new SystemTimers(), random: systemRandom, logger };
    this.exporter = new SpanExporter(transport, resource, outside, metrics);
    const spans = new CausalSpans(host, samplingRatePerMillion, (span) => this.exporter.add(span), new SystemClock());
    this.context = { ...context, host: { ...host, spans } };
    host.death?.addEventListener('abort', () => void this.stop());
  }

  stop(): Promise<void> {
    return this.exporter.stop();
  }
}
