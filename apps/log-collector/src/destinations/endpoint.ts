import type { Milliseconds } from '@orrery/runtime';
import type { LogRecord, LogSource } from '../records/log-record.ts';
import type { Delivery } from './destination.ts';

export interface EndpointRequest {
  readonly method?: 'POST' | 'PUT';
  /** Appended to the URL's path, unless that ends with it. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly contentType: string;
  readonly body: Uint8Array | string;
}

export interface EndpointResponse {
  readonly status: number;
  readonly body: Buffer;
  readonly retryAfterMs: Milliseconds | undefined;
}

/** A destination's HTTP server. */
export interface Endpoint {
  /** Rejects where no response arrives. */
  request(request: EndpointRequest, signal: AbortSignal): Promise<EndpointResponse>;
  close(): void;
}

export function isSuccess(status: number): boolean {
  return status >= 200 && status < 300;
}

export function reasonOf({ status, body }: EndpointResponse): string {
  return `HTTP ${status} ${body.toString('utf8', 0, 300)}`.trim();
}

/**
 * The outcome of a request that failed as a whole. One that is too large is sent in halves. Only 400 blames the records: wrong credentials or a wrong
 * path can be corrected while the buffer keeps them.
 */
export async function afterFailure(
  response: EndpointResponse,
  records: readonly LogRecord[],
  send: (records: readonly LogRecord[]) => Promise<Delivery>,
): Promise<Delivery> {
  const { status, retryAfterMs } = response;
  const reason = reasonOf(response);
  if (status !== 400 && status !== 413) return { retry: records, retryAfterMs, reason };
  if (status === 400 || records.length === 1) return { rejected: records.length, reason };
  const [head, tail] = [records.slice(0, records.length >> 1), records.slice(records.length >> 1)];
  const first = await send(head);
  return combined(first, first.retry?.length ? { retry: tail } : await send(tail));
}

export function combined(a: Delivery, b: Delivery): Delivery {
  return {
    retry: [...(a.retry ?? []), ...(b.retry ?? [])],
    retryAfterMs: a.retryAfterMs ?? b.retryAfterMs,
    rejected: (a.rejected ?? 0) + (b.rejected ?? 0),
    reason: b.reason ?? a.reason,
  };
}

export function bySource(records: readonly LogRecord[]): [LogSource, LogRecord[]][] {
  return [...Map.groupBy(records, ({ source }) => source)];
}
