import { ExportTraceServiceResponse } from '@orrery/proto/otlp';
import {
  Backoff,
  errorMessage,
  type Host,
  type Milliseconds,
  type SpanAttributes,
  sleepOrStop,
  withDeadline,
} from '@orrery/runtime';
import type { MetricsRegistry } from '../metrics/metrics-registry.ts';
import { encodeSpans } from './encode-spans.ts';
import type { FinishedSpan } from './open-span.ts';

/** One way to a receiver. */
export interface OtlpTransport {
  /** Resolves with the encoded response. Anything that it throws but `ExportRejectedError` is worth a retry. */
  send(request: Uint8Array, signal: AbortSignal): Promise<Uint8Array>;
  close(): void;
}

/** The receiver has responded that it will never take the request. */
export class ExportRejectedError extends Error {
  override readonly name = 'ExportRejectedError';
}

/** The receiver may take the request later. */
export class ExportDeferredError extends Error {
  override readonly name = 'ExportDeferredError';

  constructor(
    message: string,
    /** The least backoff that it has asked for. */
    readonly retryAfterMs: Milliseconds = 0,
  ) {
    super(message);
  }
}

/** Spans that wait or are being sent; further ones are dropped. */
export const bufferedSpansMax = 8_192;
const batchMax = 512;
/** For a batch to fill. */
const batchDelay: Milliseconds = 500;
const requestTimeout: Milliseconds = 10_000;
/** For the last spans of a service that stops. */
const stopTimeout: Milliseconds = 1_000;
const retryBackoff = { initialMs: 500, maxMs: 30_000 };
const retryAfterMax: Milliseconds = 300_000;

/** Sends spans in batches, one at a time. No caller ever waits for the receiver. */
export class SpanExporter {
  private readonly spans: FinishedSpan[] = [];
  private readonly stopping = new AbortController();
  private readonly stopped = new AbortController();
  private readonly backoff: Backoff;
  private readonly exported;
  private readonly dropped;
  private sending: Promise<void> | undefined;
  private problem: string | undefined;

  constructor(
    private readonly transport: OtlpTransport,
    private readonly resource: SpanAttributes,
    private readonly host: Pick<Host, 'timers' | 'random' | 'logger'>,
    metrics: MetricsRegistry,
  ) {
    this.backoff = new Backoff(retryBackoff, host.random);
    this.exported = metrics
      .counter({ name: 'orrery_spans_exported_total', help: 'Spans that the OTLP receiver has accepted.' })
      .of();
    const dropped = metrics.counter({
      name: 'orrery_spans_dropped_total',
      help: 'Spans that were lost to a full buffer, or that the OTLP receiver has rejected.',
      labels: ['reason'],
    });
    this.dropped = { bufferFull: dropped.of('buffer_full'), rejected: dropped.of('rejected') };
  }

  add(span: FinishedSpan): void {
    if (this.stopping.signal.aborted) return;
    if (this.spans.length < bufferedSpansMax) this.spans.push(span);
    else this.dropped.bufferFull.add();
    this.sending ??= this.sendAll();
  }

  /** Makes one more attempt for what is buffered. May be called twice. */
  async stop(): Promise<void> {
    this.stopping.abort();
    const timer = this.host.timers.after(stopTimeout, () => this.stopped.abort());
    await this.sending;
    timer.cancel();
    this.transport.close();
    const lost = this.spans.splice(0).length;
    if (lost > 0) this.host.logger.warn('spans were not exported before the stop', { spans: lost });
  }

  private async sendAll(): Promise<void> {
    const { signal } = this.stopping;
    let delay = batchDelay;
    do {
      if (delay > 0 && !signal.aborted) await sleepOrStop(this.host.timers, delay, signal);
      const backoff = await this.sendBatch();
      if (backoff !== undefined && signal.aborted) break;
      if (backoff === undefined) this.backoff.reset();
      delay = backoff ?? (this.spans.length < batchMax ? batchDelay : 0);
    } while (this.spans.length > 0);
    this.sending = undefined;
  }

  /** The backoff, where the batch is to be sent again. */
  private async sendBatch(): Promise<Milliseconds | undefined> {
    const batch = this.spans.slice(0, batchMax);
    let rejected = batch.length;
    try {
      const send = (signal: AbortSignal) => this.transport.send(encodeSpans(this.resource, batch), signal);
      const refusal = refusalIn(await withDeadline(this.host.timers, requestTimeout, send, this.stopped.signal));
      rejected = Math.min(refusal.spans, batch.length);
      this.report(rejected > 0 ? `the receiver rejected some spans: ${refusal.message}` : undefined);
    } catch (error) {
      this.report(errorMessage(error));
      const wanted = error instanceof ExportDeferredError ? Math.min(error.retryAfterMs, retryAfterMax) : 0;
      if (!(error instanceof ExportRejectedError)) return Math.max(this.backoff.next(), wanted);
    }
    this.spans.splice(0, batch.length);
    this.exported.add(batch.length - rejected);
    this.dropped.rejected.add(rejected);
    return undefined;
  }

  /** One line when exports begin to fail, and one when they work again. */
  private report(problem: string | undefined): void {
    if (problem === undefined && this.problem !== undefined) this.host.logger.info('spans are exported again');
    if (problem !== undefined && this.problem === undefined) this.host.logger.warn('span export failed', { problem });
    this.problem = problem;
  }
}

/** Throws `ExportRejectedError`: what responds with something else is no OTLP receiver. */
function refusalIn(response: Uint8Array): { readonly spans: number; readonly message: string } {
  try {
    const { rejectedSpans = 0n, errorMessage: message = '' } =
      ExportTraceServiceResponse.decode(response).partialSuccess ?? {};
    return { spans: Math.max(0, Number(rejectedSpans)), message };
  } catch (cause) {
    throw new ExportRejectedError('the response is not OTLP', { cause });
  }
}
