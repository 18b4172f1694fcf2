import type { Milliseconds } from '../time/clock.ts';

/** Never put an object's content or an error's message here: either may quote a Secret. */
export type SpanAttributes = Readonly<Record<string, string | number | boolean | undefined>>;

export interface SpanDescription {
  readonly name: string;
  /** Default `internal`. */
  readonly kind?: 'internal' | 'server' | 'client';
  readonly attributes?: SpanAttributes;
  /** From `SpanRecorder.now`. Default: now. */
  readonly startedAt?: Milliseconds | undefined;
  /** For level-triggered work, which mostly finds nothing to do: the span is exported only if it fails or gets a child. */
  readonly dropIfIdle?: boolean;
}

/** Where a span gets its trace from, in this order. */
export interface SpanOrigin {
  /** The caller's W3C `traceparent`. A malformed one counts as none. */
  readonly traceParent?: string | undefined;
  /** The revisions that led to the work. One traced write among them is the parent, and the others are links. */
  readonly triggers?: readonly number[] | undefined;
  /** The work may begin a trace, at the service's sampling rate. */
  readonly mayBeRoot?: boolean;
  /** Of a trace that it begins: 32 hex digits, the last 12 random. Default: a new one. */
  readonly rootTraceId?: string | undefined;
}

/** A sampled span. One that never ends is not exported. */
export interface RecordedSpan {
  /** When the request that began its trace arrived. */
  readonly traceStartMs: Milliseconds;
  /** The W3C `traceparent` for a request that is sent now. It counts as a child, also after `end`. */
  traceParent(): string;
  child(description: SpanDescription): RecordedSpan;
  set(attributes: SpanAttributes): void;
  /** `errorType` marks it as failed: a class name, a reason or a status code. Only the first call counts. */
  end(errorType?: string): void;
}

/** A write's place in a trace, as its recorded cause has it. */
export interface TracedWrite {
  readonly traceParent: string;
  readonly traceStartMs: Milliseconds;
}

/** The spans of one service instance. */
export interface SpanRecorder {
  /** Milliseconds since the Unix epoch, with a fraction. */
  now(): Milliseconds;
  /** Makes `revision` known as a trigger. Call it before the change's handlers run. */
  noteWrite(revision: number, write: TracedWrite): void;
  /** `undefined` where the work is not sampled; `describe` is not called then. */
  start(origin: SpanOrigin, describe: () => SpanDescription): RecordedSpan | undefined;
}

/** For `RecordedSpan.end`. */
export function errorTypeOf(error: unknown): string {
  return error instanceof Error ? error.name : '_OTHER';
}
