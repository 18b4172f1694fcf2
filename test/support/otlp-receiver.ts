import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { serveGrpc } from '@orrery/grpc';
import { ExportTraceServiceRequest, type KeyValue } from '@orrery/proto/otlp';

/** IDs are in hex. */
export interface ReceivedSpan {
  readonly service: string;
  readonly instance: string;
  readonly name: string;
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId: string;
  readonly links: readonly string[];
  readonly start: bigint;
  readonly end: bigint;
  readonly attributes: Readonly<Record<string, unknown>>;
}

const grpcPath = '/opentelemetry.proto.collector.trace.v1.TraceService/Export';

/** Collects spans on two ports of loopback. */
export class OtlpReceiver {
  readonly spans: ReceivedSpan[] = [];
  readonly endpoints = { http: '', grpc: '' };
  private readonly arrivals = new EventEmitter();
  private readonly servers = new AsyncDisposableStack();

  static async start(): Promise<OtlpReceiver> {
    const receiver = new OtlpReceiver();
    await Promise.all([receiver.serveHttp(), receiver.serveGrpc()]);
    return receiver;
  }

  /** Resolves when such a span has arrived. */
  async find(matches: (span: ReceivedSpan) => boolean): Promise<ReceivedSpan> {
    for (;;) {
      const found = this.spans.find(matches);
      if (found) return found;
      await once(this.arrivals, 'spans');
    }
  }

  /** From the root to `span`, as `SERVICE: NAME`. */
  pathTo(span: ReceivedSpan | undefined): string[] {
    if (span === undefined) return [];
    const parent = this.spans.find(({ spanId }) => spanId === span.parentSpanId);
    return [...this.pathTo(parent), `${span.service}: ${span.name}`];
  }

  stop(): Promise<void> {
    return this.servers.disposeAsync();
  }

  private async serveHttp(): Promise<void> {
    const server = createServer(async (request, response) => {
      const isExport = request.url === '/v1/traces' && request.headers['content-type'] === 'application/x-protobuf';
      if (isExport) this.take(await buffer(request));
      response.writeHead(isExport ? 200 : 404, { 'content-type': 'application/x-protobuf' }).end();
    });
    await once(this.servers.use(server).listen(0, '127.0.0.1'), 'listening');
    this.servers.defer(() => server.closeAllConnections());
    this.endpoints.http = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  private async serveGrpc(): Promise<void> {
    const handle = async (request: Uint8Array) => {
      this.take(request);
      return new Uint8Array();
    };
    const server = await serveGrpc({
      listen: '127.0.0.1:0',
      handlers: new Map([[grpcPath, { kind: 'unary', handle }]]),
      http: async () => undefined,
      observe: () => undefined,
      requestBytesMax: 4 * 1024 * 1024,
    });
    this.servers.defer(() => server.stop());
    this.endpoints.grpc = `grpc://${server.address}`;
  }

  private take(request: Uint8Array): void {
    for (const { resource, scopeSpans } of ExportTraceServiceRequest.decode(request).resourceSpans) {
      const source = recordOf(resource?.attributes ?? []);
      for (const span of scopeSpans.flatMap(({ spans }) => spans))
        this.spans.push({
          service: String(source['service.name']),
          instance: String(source['service.instance.id']),
          name: span.name,
          traceId: hexOf(span.traceId),
          spanId: hexOf(span.spanId),
          parentSpanId: hexOf(span.parentSpanId),
          links: span.links.map(({ spanId }) => hexOf(spanId)),
          start: span.startTimeUnixNano,
          end: span.endTimeUnixNano,
          attributes: recordOf(span.attributes),
        });
    }
    this.arrivals.emit('spans');
  }
}

function recordOf(pairs: readonly KeyValue[]): Record<string, unknown> {
  const plain = (value: unknown) => (typeof value === 'bigint' ? Number(value) : value);
  return Object.fromEntries(pairs.map(({ key, value }) => [key, plain(value?.value?.value)]));
}

function hexOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}
