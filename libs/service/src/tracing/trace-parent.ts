/** A span's place in a trace, in lower-case hex. */
export interface SpanContext {
  readonly traceId: string;
  readonly spanId: string;
}

const header = /^(?!ff)([\da-f]{2})-(?!0{32})([\da-f]{32})-(?!0{16})([\da-f]{16})-([\da-f]{2})(-|$)/;

/** Reads a W3C `traceparent`; `undefined` for a malformed one. Versions after `00` may have more fields. */
export function parseTraceParent(text: string): (SpanContext & { readonly isSampled: boolean }) | undefined {
  const [, version, traceId, spanId = '', flags = '', more] = header.exec(text) ?? [];
  if (traceId === undefined || (version === '00' && more !== '')) return undefined;
  return { traceId, spanId, isSampled: Number.parseInt(flags, 16) % 2 === 1 };
}

/** Of a sampled span. */
export function traceParentText({ traceId, spanId }: SpanContext): string {
  return `00-${traceId}-${spanId}-01`;
}
