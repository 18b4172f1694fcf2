import type { apiv1 } from '@orrery/proto';
import type { Timers } from '@orrery/runtime';

/** Bytes, several pieces of bytes that are written one after the other, or a stream that the client may leave. */
export type ResponseBody = Uint8Array | Iterable<Uint8Array> | AsyncIterable<Uint8Array>;

/** An answer in the one form that all faces can send. */
export interface ApiResponse {
  readonly status: number;
  readonly contentType: string;
  readonly body: ResponseBody;
  /** What `body` parses to, frozen, for a client in this process. */
  readonly object?: object | undefined;
  /** The same for a list, with a new array of frozen items; `undefined` unless all of them are shared. */
  readonly sharedList?: () => object | undefined;
  /** Of a list, for metrics: its body is printed only when it is read. */
  readonly listBytes?: number;
  readonly batch?: apiv1.BatchResult;
  readonly headers?: Readonly<Record<string, string | string[]>>;
  /** Texts of `Warning: 299` headers. */
  readonly warnings?: readonly string[];
  /** Set where the encoding has been chosen by `Accept`. With `protobuf`, that is what the client gets, and `body` is the same in JSON. */
  readonly negotiated?: { readonly protobuf?: (timers: Timers) => Promise<ResponseBody> };
  /** Aborts when the server has given up on the client of a stream: one that does not take what is written is disconnected. */
  readonly cutOff?: AbortSignal;
  /** Sent in gzip to a client that accepts it, which other streams are not. */
  readonly isCompressibleStream?: boolean;
  /** An injected fault: the client gets a reset stream instead. */
  readonly isLost?: boolean;
  /** The client is anonymous, or its credentials are invalid. */
  readonly isUnauthenticated?: boolean;
  /** The connection was taken over (exec, port-forward): nothing is left to send. */
  readonly hijacked?: boolean;
}

export const jsonMediaType = 'application/json';

/** An answer with `value` as JSON. */
export function jsonResponse(value: unknown, status = 200): ApiResponse {
  return { status, contentType: jsonMediaType, body: Buffer.from(`${JSON.stringify(value)}\n`) };
}

export function textResponse(text: string, status = 200, contentType = 'text/plain; charset=utf-8'): ApiResponse {
  return { status, contentType, body: Buffer.from(text) };
}

/** The body in pieces of at most `bytesMax`, whatever its form; small ones of a list are joined, large ones are cut without a copy. */
export async function* bodyChunks(body: ResponseBody, bytesMax = 256 * 1024): AsyncIterable<Uint8Array> {
  if (body instanceof Uint8Array) yield* cut(body, bytesMax);
  else if (Symbol.asyncIterator in body) for await (const chunk of body) yield* cut(chunk, bytesMax);
  else yield* joined(body, bytesMax);
}

function* cut(piece: Uint8Array, bytesMax: number): Iterable<Uint8Array> {
  for (let from = 0; from < piece.length; from += bytesMax) yield piece.subarray(from, from + bytesMax);
}

function* joined(pieces: Iterable<Uint8Array>, bytesMax: number): Iterable<Uint8Array> {
  let waiting: Uint8Array[] = [];
  let size = 0;
  for (const piece of pieces) {
    if (size > 0 && size + piece.length > bytesMax) {
      yield Buffer.concat(waiting, size);
      waiting = [];
      size = 0;
    }
    if (piece.length > bytesMax) {
      yield* cut(piece, bytesMax);
      continue;
    }
    waiting.push(piece);
    size += piece.length;
  }
  if (size > 0) yield Buffer.concat(waiting, size);
}

/** Bytes of a body, where that is known before it is sent. */
export function bodyLength(body: ResponseBody): number | undefined {
  if (body instanceof Uint8Array) return body.length;
  if (Symbol.asyncIterator in body) return undefined;
  return [...body].reduce((sum, piece) => sum + piece.length, 0);
}

/** The whole body in one piece; only for bodies that are known to end. */
export async function wholeBody(body: ResponseBody): Promise<Uint8Array> {
  if (body instanceof Uint8Array) return body;
  if (!(Symbol.asyncIterator in body)) return Buffer.concat([...body]);
  return Buffer.concat(await Array.fromAsync(bodyChunks(body)));
}
