import { GrpcCode, GrpcError } from './grpc-error.ts';
import type { GrpcHandler, GrpcHandlers, HttpAnswer, HttpHandler, ServeGrpc } from './grpc-handlers.ts';
import { MessageQueue } from './message-queue.ts';

/** A method of a generated service definition. */
export interface GrpcMethod<Request, Response> {
  readonly path: string;
  readonly requestSerialize: (request: Request) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => Response;
}

/** The client's end of a stream. */
export interface MemoryStream<Request> {
  send(request: Request): void;
  /** Until `resume`, the handler is told that the client is behind. What it still sends is delivered. */
  pause(): void;
  resume(): void;
  close(): void;
  /** Settles with the handler. */
  readonly ended: Promise<void>;
}

/** A gRPC server without sockets, for virtual time: calls go straight to its handlers, with encoded messages. */
export class MemoryGrpcServer {
  private handlers: GrpcHandlers | undefined;
  private http: HttpHandler | undefined;
  private stopping = new AbortController();

  /** In place of `serveGrpc`; again only after `stop`. */
  readonly serve: ServeGrpc = async ({ handlers, http, listen }) => {
    this.http = http;
    this.handlers = handlers;
    const stopping = new AbortController();
    this.stopping = stopping;
    const stop = async (): Promise<void> => {
      if (!stopping.signal.aborted) this.handlers = undefined;
      stopping.abort();
    };
    return { address: listen, renewCertificates: () => undefined, stop };
  };

  get isServing(): boolean {
    return this.handlers !== undefined;
  }

  /** Plain HTTP on the same port. */
  async get(path: string): Promise<HttpAnswer | undefined> {
    return this.http?.('GET', path);
  }

  /** The handler begins before this returns. Rejects as it does. */
  async call<Request, Response>(method: GrpcMethod<Request, Response>, request: Request): Promise<Response> {
    const call = { header: () => undefined, signal: this.stopping.signal };
    const response = await this.handler(method.path, 'unary').handle(method.requestSerialize(request), call);
    return method.responseDeserialize(Buffer.from(response));
  }

  /** Throws `GrpcError` unless it serves the method. */
  open<Request, Response>(
    method: GrpcMethod<Request, Response>,
    receive: (response: Response) => void,
  ): MemoryStream<Request> {
    const handler = this.handler(method.path, 'stream');
    const requests = new MessageQueue(() => undefined);
    const closing = new AbortController();
    const { signal } = closing;
    let paused: PromiseWithResolvers<void> | undefined;
    const resume = (): void => {
      paused?.resolve();
      paused = undefined;
    };
    const close = (): void => {
      closing.abort();
      requests.end();
      resume();
    };
    this.stopping.signal.addEventListener('abort', close, { signal });
    const send = (message: Uint8Array): boolean => {
      if (!signal.aborted) receive(method.responseDeserialize(Buffer.from(message)));
      return paused === undefined;
    };
    const drained = async (): Promise<void> => paused?.promise;
    return {
      send: (request) => requests.push(method.requestSerialize(request)),
      pause: () => {
        if (!signal.aborted) paused ??= Promise.withResolvers();
      },
      resume,
      close,
      ended: handler.handle({ header: () => undefined, signal, requests, send, drained }).finally(close),
    };
  }

  private handler<Kind extends GrpcHandler['kind']>(path: string, kind: Kind): Extract<GrpcHandler, { kind: Kind }> {
    if (this.handlers === undefined) throw new GrpcError(GrpcCode.unavailable, 'connection refused');
    const handler = this.handlers.get(path);
    if (handler?.kind !== kind) throw new GrpcError(GrpcCode.unimplemented, `unknown method ${path}`);
    return handler as Extract<GrpcHandler, { kind: Kind }>;
  }
}
