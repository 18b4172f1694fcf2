import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import type { ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import type { Readable, Writable } from 'node:stream';

export type ResponseHeaders = Readonly<Record<string, string | string[]>>;

/** The head of a request. */
export interface Incoming {
  readonly method?: string | undefined;
  readonly url?: string | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly rawHeaders: readonly string[];
  readonly socket: Socket;
}

/** A request and its response, in either version of HTTP. */
export interface ServedExchange {
  readonly incoming: Incoming;
  /** `undefined` for a request without a body. */
  readonly input: Readable | undefined;
  readonly output: Writable;
  /** Sends the head of the response. A `body` ends it; without one, `output` takes the rest. */
  respond(status: number, headers: ResponseHeaders, body?: Uint8Array): void;
  /** Of HTTP/2: the connection takes no further requests, and closes after those that it has. */
  goAway?(): void;
}

export function http1Exchange(request: IncomingMessage, response: ServerResponse): ServedExchange {
  const { 'content-length': length, 'transfer-encoding': encoding } = request.headers;
  const hasBody = encoding !== undefined || (length !== undefined && length !== '0');
  return {
    incoming: request,
    input: hasBody ? request : undefined,
    output: response,
    respond(status, headers, body) {
      response.writeHead(status, headers);
      if (body) response.end(body);
      // A watch without events must still show the client that it stands.
      else response.flushHeaders();
    },
  };
}

/**
 * On the stream itself: Node's compatibility API makes a second stream for each request, and ends each response with a frame and a system call of its own.
 * `undefined` for a request that has been rejected, as that API does it.
 */
export function http2Exchange(
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
  rawHeaders: readonly string[],
): ServedExchange | undefined {
  const { ':method': method, ':path': url, expect } = headers as Record<string, string | undefined>;
  const { session } = stream;
  const socket = session?.socket;
  if (session === undefined || socket === undefined || stream.closed) return undefined;
  if (method === 'CONNECT' || (expect !== undefined && expect !== '100-continue')) {
    stream.respond({ ':status': method === 'CONNECT' ? 405 : 417 }, { endStream: true });
    return undefined;
  }
  if (expect !== undefined) stream.additionalHeaders({ ':status': 100 });
  return {
    incoming: { method, url, headers, rawHeaders, socket },
    input: stream.endAfterHeaders ? undefined : stream,
    output: stream,
    goAway: () => session.close(),
    respond(status, given, body) {
      const sent: Record<string, string | string[] | number> = { ':status': status };
      for (const name in given) {
        const lowerCase = name.toLowerCase();
        if (lowerCase !== 'connection') sent[lowerCase] = given[name] as string | string[];
      }
      stream.respond(sent, { endStream: body?.length === 0 });
      // Node has ended the response to HEAD, and those with a status that has no body.
      if (body && !stream.writableEnded) stream.end(body);
    },
  };
}
