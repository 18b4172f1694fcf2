import { describe, expect, it } from '@jest/globals';
import { ExportTraceServiceRequest, ExportTraceServiceResponse } from '@orrery/proto/otlp';
import { virtualHost } from '@orrery/runtime';
import { MetricsRegistry } from '../metrics/metrics-registry.ts';
import { bufferedSpansMax, ExportDeferredError, ExportRejectedError, SpanExporter } from './span-exporter.ts';

const accept = async () => new Uint8Array();
const hang = (signal: AbortSignal) =>
  new Promise<never>((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));

function exporting(respond: (signal: AbortSignal) => Promise<Uint8Array>) {
  const host = virtualHost({ seed: 1 });
  const metrics = new MetricsRegistry();
  const receiver = { respond, attempts: 0, names: [] as string[] };
  const send = async (request: Uint8Array, signal: AbortSignal) => {
    receiver.attempts += 1;
    const response = await receiver.respond(signal);
    const spans = ExportTraceServiceRequest.decode(request).resourceSpans[0]?.scopeSpans[0]?.spans ?? [];
    receiver.names.push(...spans.map(({ name }) => name));
    return response;
  };
  const exporter = new SpanExporter({ send, close: () => undefined }, {}, host, metrics);
  const rest = { traceId: 'a'.repeat(32), spanId: 'b'.repeat(16), parentSpanId: '', links: [], attributes: {} };
  const add = (count: number) => {
    for (let at = 0; at < count; at++)
      exporter.add({ ...rest, name: `${at}`, kind: 'internal', startedAt: 0, endedAt: 0, errorType: undefined });
  };
  return { time: host.time, metrics, receiver, exporter, add };
}

describe('the export of spans', () => {
  it('backs off during an outage, keeps what fits in order, and counts the rest', async () => {
    const { time, metrics, receiver, add } = exporting(() => Promise.reject(new Error('ECONNREFUSED')));
    add(bufferedSpansMax + 10);
    await time.advance(60_000);
    expect(receiver.attempts).toBeLessThan(10);
    receiver.respond = accept;
    await time.advance(31_000);
    expect(receiver.names).toEqual(Array.from({ length: bufferedSpansMax }, (_, at) => `${at}`));
    expect(metrics.text()).toContain(`orrery_spans_exported_total ${bufferedSpansMax}\n`);
    expect(metrics.text()).toContain('orrery_spans_dropped_total{reason="buffer_full"} 10\n');
  });

  it('waits for as long as the receiver asks', async () => {
    const { time, receiver, add } = exporting(() => Promise.reject(new ExportDeferredError('status 429', 20_000)));
    add(1);
    await time.advance(25_000);
    expect(receiver.attempts).toBe(2);
  });

  const partly = ExportTraceServiceResponse.encode({
    partialSuccess: { rejectedSpans: 2n, errorMessage: '' },
  }).finish();
  it.each([
    ['a rejection', () => Promise.reject(new ExportRejectedError('status 400')), 5],
    ['a partial success', async () => partly, 2],
    ['a response that is not OTLP', async () => Uint8Array.of(0x0a, 0x7f), 5],
  ])('does not retry after %s', async (_, respond, rejected) => {
    const { time, metrics, receiver, add } = exporting(respond);
    add(5);
    await time.advance(60_000);
    expect(receiver.attempts).toBe(1);
    expect(metrics.text()).toContain(`orrery_spans_dropped_total{reason="rejected"} ${rejected}\n`);
  });

  it('gives up on a receiver that hangs, and holds up a stop for only a second', async () => {
    const { time, receiver, exporter, add } = exporting(hang);
    add(1);
    await time.advance(12_000);
    expect(receiver.attempts).toBe(2);
    const stopped = exporter.stop();
    await time.advance(1_000);
    await stopped;
  });
});
