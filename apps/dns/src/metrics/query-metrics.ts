import type { Clock, Milliseconds } from '@orrery/runtime';
import { exponentialBuckets, type Histogram, type MetricsRegistry, type Series, type Value } from '@orrery/service';
import { codeOf, questionTypeOf } from '../messages/message-layout.ts';
import type { Transport } from '../messages/query.ts';
import { rcodeLabel, serverLabels, typeLabel } from './coredns-labels.ts';

const sizeBuckets = [0, 100, 200, 300, 400, 511, 1023, 2047, 4095, 8291, 16_000, 32_000, 48_000, 64_000];

interface TransportSeries {
  readonly requestsByType: Map<string, Value>;
  readonly requestBytes: Histogram;
  readonly responseBytes: Histogram;
}

/** Queries and responses, under CoreDNS' names. Series are looked up once, not for each query. */
export class QueryMetrics {
  private readonly requests: Series<Value>;
  private readonly responses: Series<Value>;
  private readonly responsesByCode: Value[] = [];
  private readonly duration: Histogram;
  private readonly transports: Record<Transport, TransportSeries>;

  constructor(
    registry: MetricsRegistry,
    private readonly clock: Clock,
  ) {
    const options = (name: string, help: string, ...labels: string[]) => ({
      name: `coredns_dns_${name}`,
      help,
      labels: ['server', 'zone', ...labels],
    });
    this.requests = registry.counter(options('requests_total', 'Queries, by protocol and type.', 'proto', 'type'));
    this.responses = registry.counter(options('responses_total', 'Responses, by their code.', 'rcode'));
    const duration = options('request_duration_seconds', 'Time from a query to its response.');
    this.duration = registry
      .histogram({ ...duration, buckets: exponentialBuckets(0.00025, 2, 16) })
      .of(...serverLabels);
    const sizes = (name: string, help: string, transport: Transport) =>
      registry.histogram({ ...options(name, help, 'proto'), buckets: sizeBuckets }).of(...serverLabels, transport);
    const seriesOf = (transport: Transport) => ({
      requestsByType: new Map(),
      requestBytes: sizes('request_size_bytes', 'Size of queries.', transport),
      responseBytes: sizes('response_size_bytes', 'Size of responses.', transport),
    });
    this.transports = { udp: seriesOf('udp'), tcp: seriesOf('tcp') };
  }

  /** `startedAt`: when the query came, on the monotonic clock. */
  count(query: Buffer, reply: Buffer, transport: Transport, startedAt: Milliseconds): void {
    const { requestsByType, requestBytes, responseBytes } = this.transports[transport];
    const [type, code] = [typeLabel(questionTypeOf(query)), codeOf(reply)];
    if (!requestsByType.has(type)) requestsByType.set(type, this.requests.of(...serverLabels, transport, type));
    requestsByType.get(type)?.add();
    this.responsesByCode[code] ??= this.responses.of(...serverLabels, rcodeLabel(code));
    this.responsesByCode[code].add();
    requestBytes.observe(query.length);
    responseBytes.observe(reply.length);
    this.duration.observe((this.clock.monotonic() - startedAt) / 1000);
  }
}
