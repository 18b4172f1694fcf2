import { createServer as createHttpServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { IncomingHttpHeaders, ServerHttp2Session, ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, createServer as createPlainServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer, type SecureContextOptions, Server as TlsServer } from 'node:tls';
import type { Call } from './call.ts';
import { ClientOpening } from './client-opening.ts';
import { GrpcCode, GrpcError } from './grpc-error.ts';
import type { GrpcServer, GrpcServerOptions, GrpcServerTls, HttpAnswer } from './grpc-handlers.ts';
import { type Http2, openSession } from './http2-session.driver.ts';
import { ServerStream } from './server-stream.driver.ts';
import { errorTrailers } from './status-headers.ts';
import { StreamCall } from './stream-call.ts';
import { UnaryCall } from './unary-call.ts';

/** Calls whose handlers are at work, of all connections; more are refused. */
const CALLS_MAX = 65_536;
const KEEP_ALIVE_MS = 30_000;
/** Connections at once; more are closed as they come. */
const CONNECTIONS_MAX = 16_384;
/** So long a server that stops waits for clients to take what was answered. */
const FAREWELL_MS = 1_000;
const TEXT = 'text/plain; charset=utf-8';

const ignore = (): void => undefined;

/** Serves gRPC and plain HTTP on one port, as etcd does. Rejects when the port cannot be had. */
export async function serveGrpc(options: GrpcServerOptions): Promise<GrpcServer> {
  const server = new Listener(options, await import('node:http2'));
  const address = await server.listen();
  return { address, renewCertificates: (tls) => server.renewCertificates(tls), stop: () => server.stop() };
}

class Listener {
  readonly #server: Server;
  readonly #http1 = createHttpServer((request, response) => void this.#answerHttp1(request, response));
  /** A socket has no session as long as it speaks no HTTP/2. */
  readonly #connections = new Map<Socket, ServerHttp2Session | undefined>();
  readonly #calls = new Set<Call>();
  #stopped: Promise<void> | undefined;

  constructor(
    private readonly options: GrpcServerOptions,
    private readonly http2: Http2,
  ) {
    const { tls } = options;
    this.#server = tls === undefined ? createPlainServer((socket) => this.#meet(socket)) : this.#newTlsServer(tls);
    this.#server.maxConnections = CONNECTIONS_MAX;
  }

  #newTlsServer(tls: GrpcServerTls): TlsServer {
    const trust = tls.clientCa === undefined ? {} : { requestCert: true, rejectUnauthorized: true };
    const server = createTlsServer({ ...secureContext(tls), ...trust, ALPNProtocols: ['h2', 'http/1.1'] }, (socket) =>
      this.#meet(socket),
    );
    server.on('tlsClientError', (_error, socket) => socket.destroy());
    return server;
  }

  renewCertificates(tls: GrpcServerTls): void {
    if (this.#server instanceof TlsServer) this.#server.setSecureContext(secureContext(tls));
  }

  listen(): Promise<string> {
    const { listen } = this.options;
    const colon = listen.lastIndexOf(':');
    const host = listen.slice(0, colon).replace(/^\[|\]$/g, '');
    return new Promise((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen(Number(listen.slice(colon + 1)), host, () => {
        this.#server.off('error', reject);
        const { address, port, family } = this.#server.address() as AddressInfo;
        resolve(`${family === 'IPv6' ? `[${address}]` : address}:${port}`);
      });
    });
  }

  stop(): Promise<void> {
    this.#stopped ??= this.#stop();
    return this.#stopped;
  }

  /** Calls are told at once; what was answered still leaves. */
  async #stop(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    for (const call of this.#calls) call.turnAway();
    for (const [socket, session] of this.#connections) {
      if (session === undefined) socket.destroy();
      else session.close();
    }
    const patience = setTimeout(() => {
      for (const socket of this.#connections.keys()) socket.destroy();
    }, FAREWELL_MS);
    await closed;
    clearTimeout(patience);
  }

  /** Which protocol a connection speaks shows in its first bytes. */
  #meet(socket: Socket): void {
    socket.setNoDelay(true);
    socket.setKeepAlive(true, KEEP_ALIVE_MS);
    this.#connections.set(socket, undefined);
    socket.on('error', () => socket.destroy());
    socket.on('close', () => this.#connections.delete(socket));
    const opening = new ClientOpening(socket);
    const look = (chunk: Buffer): void => {
      const handover = opening.read(chunk);
      if (handover === undefined) return;
      socket.off('data', look).pause().unshift(handover.bytes);
      if (handover.protocol === 'http2') this.#speakHttp2(socket);
      else this.#speakHttp1(socket);
    };
    socket.on('data', look);
  }

  #speakHttp1(socket: Socket): void {
    this.#http1.emit('connection', socket);
    socket.resume();
  }

  #speakHttp2(socket: Socket): void {
    const session = openSession(this.http2, socket);
    this.#connections.set(socket, session);
    session.on('stream', (stream, headers) => this.#accept(stream, headers));
  }

  #accept(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): void {
    // A reset with an error code is an error to Node; a call learns of it as of any reset.
    stream.on('error', ignore);
    if (stream.closed) return;
    const { ':method': method = 'GET', ':path': path = '' } = headers;
    const isGrpc = method !== 'HEAD' && headers['content-type']?.startsWith('application/grpc');
    if (isGrpc) this.#startCall(new ServerStream(stream, headers), path);
    else void this.#answerHttp2(stream, method, path);
  }

  #startCall(stream: ServerStream, path: string): void {
    const { handlers, requestBytesMax, observe } = this.options;
    const handler = handlers.get(path);
    if (handler === undefined) {
      reject(stream, GrpcCode.unimplemented, this.#unknown(path));
    } else if (this.#calls.size >= CALLS_MAX) {
      reject(stream, GrpcCode.resourceExhausted, 'grpc: too many calls at once');
    } else {
      const parts = { stream, path, requestBytesMax, observe, onFinished: () => void this.#calls.delete(call) };
      const call: Call =
        handler.kind === 'unary' ? new UnaryCall(parts, handler.handle) : new StreamCall(parts, handler.handle);
      this.#calls.add(call);
      call.start();
    }
  }

  #unknown(path: string): string {
    const [, service = '', method = ''] = path.split('/');
    const known = [...this.options.handlers.keys()].some((other) => other.startsWith(`/${service}/`));
    return known ? `unknown method ${method} for service ${service}` : `unknown service ${service}`;
  }

  async #answerHttp1(request: IncomingMessage, response: ServerResponse): Promise<void> {
    request.resume();
    const { status, contentType, body } = await this.#httpAnswer(request.method ?? 'GET', request.url ?? '/');
    response.writeHead(status, { 'content-type': contentType }).end(request.method === 'HEAD' ? '' : body);
  }

  async #answerHttp2(stream: ServerHttp2Stream, method: string, path: string): Promise<void> {
    stream.resume();
    const { status, contentType, body } = await this.#httpAnswer(method, path);
    if (stream.closed) return;
    stream.respond({ ':status': status, 'content-type': contentType });
    // Node has ended a response that can have no body.
    if (!stream.writableEnded) stream.end(body);
  }

  async #httpAnswer(method: string, url: string): Promise<HttpAnswer> {
    try {
      const answer = await this.options.http(method, url.split('?')[0] ?? '/');
      return answer ?? { status: 404, contentType: TEXT, body: '404 page not found\n' };
    } catch (error) {
      return { status: 500, contentType: TEXT, body: `${String(error)}\n` };
    }
  }
}

function secureContext({ cert, key, clientCa }: GrpcServerTls): SecureContextOptions {
  return { cert, key, ...(clientCa !== undefined && { ca: clientCa }) };
}

function reject(stream: ServerStream, code: GrpcCode, message: string): void {
  stream.end(errorTrailers(new GrpcError(code, message), true));
}
