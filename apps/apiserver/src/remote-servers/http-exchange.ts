import type { ClusterAccess } from '@orrery/client';
import type { Milliseconds } from '@orrery/runtime';

/** How to reach a server, and as whom: what a kubeconfig says besides the address. */
export type RemoteAccess = Omit<ClusterAccess, 'server'>;

export interface HttpQuestion {
  /** A user and password in it count where `access` names nobody. */
  readonly url: string;
  /** JSON text that is posted; without it the question is a GET. */
  readonly body?: string;
  readonly access: RemoteAccess;
  /** For everything from the connection to the last byte. */
  readonly timeout: Milliseconds;
  /** Bytes of the answer that are read; a longer one is an error. */
  readonly bytesMax: number;
  /** Ends the exchange when its caller has left. */
  readonly signal?: AbortSignal;
}

export interface HttpAnswer {
  readonly status: number;
  readonly contentType: string;
  /** The header `Retry-After`: seconds, or a date. */
  readonly retryAfter?: string;
  readonly body: string;
}

/** No answer came. The message is in the words of upstream's client. */
export class HttpExchangeError extends Error {
  override readonly name = 'HttpExchangeError';

  constructor(
    message: string,
    /** `timeout`: not in time. `reset`: the server, or something before it, has dropped the connection, and may take the next one. */
    readonly kind: 'timeout' | 'reset' | 'other',
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/** Asks another server. Rejects with `HttpExchangeError`. */
export type HttpExchange = (question: HttpQuestion) => Promise<HttpAnswer>;
