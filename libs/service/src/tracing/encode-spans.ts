import { encodeMessage } from '@orrery/proto';
import {
  ExportTraceServiceRequest,
  keyValues,
  type Span,
  Span_Kind,
  SpanStatus_Code,
  unixNanos,
} from '@orrery/proto/otlp';
import type { SpanAttributes } from '@orrery/runtime';
import { ORRERY_VERSION } from '../version.ts';
import type { FinishedSpan } from './open-span.ts';

const kinds = { internal: Span_Kind.KIND_INTERNAL, server: Span_Kind.KIND_SERVER, client: Span_Kind.KIND_CLIENT };
/** Of a name or an attribute. A full batch then stays below the 4 MiB that gRPC servers take. */
const textLengthMax = 256;

/** An `ExportTraceServiceRequest`. */
export function encodeSpans(resource: SpanAttributes, spans: readonly FinishedSpan[]): Uint8Array {
  const scopeSpans = [{ scope: { name: 'orrery', version: ORRERY_VERSION }, spans: spans.map(messageOf) }];
  const resourceSpans = [{ resource: { attributes: keyValues(resource) }, scopeSpans }];
  return encodeMessage(ExportTraceServiceRequest, { resourceSpans });
}

function messageOf(span: FinishedSpan): Span {
  const attributes = Object.entries({ ...span.attributes, 'error.type': span.errorType }).map(([key, value]) => [
    key,
    typeof value === 'string' ? shortened(value) : value,
  ]);
  return {
    traceId: bytesOf(span.traceId),
    spanId: bytesOf(span.spanId),
    parentSpanId: bytesOf(span.parentSpanId),
    name: shortened(span.name),
    kind: kinds[span.kind],
    startTimeUnixNano: unixNanos(span.startedAt),
    endTimeUnixNano: unixNanos(span.endedAt),
    attributes: keyValues(Object.fromEntries(attributes)),
    links: span.links.map(({ traceId, spanId }) => ({ traceId: bytesOf(traceId), spanId: bytesOf(spanId) })),
    status: span.errorType === undefined ? undefined : { code: SpanStatus_Code.CODE_ERROR, message: '' },
  };
}

function shortened(text: string): string {
  return text.slice(0, textLengthMax).toWellFormed();
}

function bytesOf(hex: string): Uint8Array {
  return Buffer.from(hex, 'hex');
}
