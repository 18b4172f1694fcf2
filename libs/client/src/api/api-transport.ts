import type { apiv1 } from '@orrery/proto';
import type { Milliseconds } from '@orrery/runtime';

/** One request to an API server, in the form that both ways of asking share. */
export interface ApiTransportRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** Path and query: `/api/v1/namespaces/default/pods?limit=500`. */
  readonly path: string;
  /** Empty where there is no body. */
  readonly contentType: string;
  /** Default `application/json`. */
  readonly accept?: string;
  readonly body: Uint8Array;
  /** Of a write: the value of the header `Orrery-Cause`. */
  readonly cause?: string | undefined;
  /** Of a leader's write: the value of the header `Orrery-Term`. */
  readonly term?: string | undefined;
  /** The value of the header `traceparent`. */
  readonly traceParent?: string | undefined;
  /** Only the bus carries it. */
  readonly batch?: apiv1.Batch | undefined;
}

/** The whole answer. Failures of the API are answers too: `status` 404 with a `Status` as body. */
export interface ApiTransportResponse {
  readonly status: number;
  /** The texts of its `Warning` headers. */
  readonly warnings?: readonly string[];
  /** Its `Retry-After` header. */
  readonly retryAfterSeconds?: number | undefined;
  readonly body: Uint8Array;
  /** What `body` parses to, frozen; only from an API server in this process. */
  readonly object?: object | undefined;
  readonly batch?: apiv1.BatchResult | undefined;
}

/** An answer whose body is read while it comes. Leaving the loop early ends it. */
export interface ApiTransportStream {
  readonly status: number;
  readonly warnings?: readonly string[];
  readonly retryAfterSeconds?: number | undefined;
  /** Only over the bus. */
  readonly contentType?: string;
  readonly body: AsyncIterable<Uint8Array>;
  /** As in `ApiTransportResponse`. */
  readonly object?: object | undefined;
}

/** Carries requests to an API server. Throws only where no answer came, or only a part of it. */
export interface ApiTransport {
  /** Who answers, for those who count requests. Left out: the cluster's API servers, whichever is free. */
  readonly host?: string;
  send(request: ApiTransportRequest, options?: ApiSendOptions): Promise<ApiTransportResponse>;
  /** Without it, lists are held in memory as text before they are read, and nothing can be watched. */
  open?(request: ApiTransportRequest, options?: ApiStreamOptions): Promise<ApiTransportStream>;
}

export type ApiSendOptions = Pick<ApiStreamOptions, 'takesObject'>;

export interface ApiStreamOptions {
  readonly signal?: AbortSignal;
  /** The answer lasts until somebody ends it, as a watch does, and may be silent for so long. Default: an answer that ends soon. */
  readonly silenceMaxMs?: Milliseconds;
  /** A response that has an `object` needs no body. */
  readonly takesObject?: boolean;
}

/**
 * Requests for leases wait for no others: a burst of work must not cost a node or a leader its lease. API servers have seats of their own for them, too.
 */
export function isForLease({ path }: ApiTransportRequest): boolean {
  return path.startsWith('/apis/coordination.k8s.io/');
}

/** The whole answer of an opened request. */
export async function wholeAnswer({ body, ...head }: ApiTransportStream): Promise<ApiTransportResponse> {
  const parts: Uint8Array[] = [];
  for await (const part of body) parts.push(part);
  const [first = new Uint8Array()] = parts;
  return { ...head, body: parts.length > 1 ? Buffer.concat(parts) : first };
}

/** No API server answered, or not to the end: `cause` says why. `carriedOut` tells whether the request may have taken effect nevertheless. */
export class ApiUnreachableError extends Error {
  override readonly name = 'ApiUnreachableError';
  constructor(
    /** The request's path and query. */
    readonly path: string,
    /** `unknown`: the request may have taken effect. */
    readonly carriedOut: 'no' | 'unknown',
    options?: ErrorOptions,
  ) {
    super(problemOf(path, options?.cause), options);
  }
}

function problemOf(path: string, cause: unknown): string {
  // Without the query, which differs each time: a failure that repeats is logged once.
  const [asked] = path.split('?');
  return cause instanceof Error ? `no answer to ${asked}: ${cause.message}` : `no API server answered ${asked}`;
}
