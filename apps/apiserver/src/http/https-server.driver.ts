import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import {
  createSecureServer,
  type Http2SecureServer,
  type SecureServerOptions,
  type ServerHttp2Stream,
} from 'node:http2';
import type { AddressInfo } from 'node:net';
import type { Duplex, Readable, Writable } from 'node:stream';
import type { SecureContextOptions, TLSSocket } from 'node:tls';
import { badRequest, tooLarge } from '@orrery/api';
import { type Logger, listenAt, type Timers } from '@orrery/runtime';
import {
  goHttp2Options,
  goHttp2Settings,
  goServerOptions,
  requestHeaderBytesMax,
  serverCloser,
  UpgradeAwareMessage,
  withAllHeaders,
} from '@orrery/runtime/http';
import { modernCiphers } from '@orrery/service';
import { presentedCertificate } from '../authentication/certificates/presented-certificate.driver.ts';
import { encodeHeader } from '../authentication/request/header-text.ts';
import type { HttpsConfig } from '../config/api-server-config.ts';
import { type ApiRequest, bodyBytesMax, type Credentials, type UpgradeRequest } from './api-request.ts';
import { type ApiResponse, bodyChunks, bodyLength, wholeBody } from './api-response.ts';
import { errorResponse } from './error-response.ts';
import { compressed } from './response-compression.ts';
import {
  http1Exchange,
  http2Exchange,
  type Incoming,
  type ResponseHeaders,
  type ServedExchange,
} from './served-exchange.driver.ts';
import { refuseUnparsed } from './unparsed-request.driver.ts';
import { isForWebSocket, serveOverWebSocket, webSocketToken } from './web-socket-stream.driver.ts';

/** Answers a request; never throws. */
export type RequestHandler = (request: ApiRequest) => Promise<ApiResponse>;

const bodyTimeoutMs = 60_000;
const streamsMax = 250;
/** Megabytes that one connection may hold: each of its answers has a few pieces of 256 KiB under way. Node's own limit of 10 cuts off clients that read many large answers at once. */
const sessionMegabytesMax = streamsMax;
/** A body up to this size is written at once, with the headers. */
const wholeBytesMax = 256 * 1024;

const nothing = new Uint8Array(0);
const ignore = (): void => undefined;

/** The HTTPS face: HTTP/2 and HTTP/1.1 on one port, client certificates asked for but not demanded. */
export class HttpsServer {
  private server: Http2SecureServer | undefined;
  private close: (() => Promise<void>) | undefined;
  private podListener: HttpsServer | undefined;
  private endpointListener: HttpsServer | undefined;
  private isEndpointTaken = false;

  constructor(
    private config: HttpsConfig,
    private readonly handler: RequestHandler,
    private readonly timers: Timers,
    private readonly logger?: Logger,
  ) {}

  /** The port in use; the configured one, or the one that was free. */
  get port(): number {
    return (this.server?.address() as AddressInfo | null)?.port ?? this.config.port;
  }

  /** The port at which pods are to connect. */
  get endpointPort(): number {
    return this.config.endpoint && !this.isEndpointTaken ? this.config.endpoint.port : this.port;
  }

  async start(): Promise<void> {
    const { bindAddress, port } = this.config;
    const server = createSecureServer({
      allowHTTP1: true,
      Http1IncomingMessage: UpgradeAwareMessage,
      ...secureContext(this.config),
      requestCert: true,
      rejectUnauthorized: false,
      settings: { ...goHttp2Settings, maxConcurrentStreams: streamsMax },
      maxSessionMemory: sessionMegabytesMax,
      ...goHttp2Options,
    } as SecureServerOptions);
    // For HTTP/1.1, which exec uses. An HTTP/2 server ignores the options of these names.
    Object.assign(withAllHeaders(server), goServerOptions);
    this.close = serverCloser(server);
    server.on('secureConnection', (socket: TLSSocket) => socket.setNoDelay(true));
    server.on('request', (request: object, response: object) =>
      this.serveHttp1(request as IncomingMessage, response as ServerResponse),
    );
    // A listener for requests has made Node add its compatibility API for HTTP/2.
    server.removeAllListeners('stream');
    server.on('stream', (stream: ServerHttp2Stream, headers: IncomingHttpHeaders, _: number, raw: string[] = []) => {
      // Node would otherwise crash on a client that resets its stream.
      stream.on('error', ignore);
      const exchange = http2Exchange(stream, headers, raw);
      if (exchange) void this.serve(exchange);
    });
    server.on('clientError', (error: Error, socket: Duplex) =>
      refuseUnparsed(error, socket, requestHeaderBytesMax, this.timers),
    );
    server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
      this.upgrade(request, socket, head).catch(() => socket.destroy());
    });
    await listenAt(server, { bindAddress, port }).catch((error: NodeJS.ErrnoException & { address?: string }) => {
      throw listenError(error, error.address ?? bindAddress, port);
    });
    // A broken connection is its client's business, never the server's.
    server.on('error', () => undefined);
    server.on('sessionError', () => undefined);
    this.server = server;
    await this.startPodListener();
    await this.startEndpointListener();
  }

  /** As root the port is the host's, where another Kubernetes may have it. */
  private async startEndpointListener(): Promise<void> {
    const { endpoint, podListener: _, ...shared } = this.config;
    if (endpoint?.bindAddress === undefined) return;
    this.endpointListener = new HttpsServer({ ...shared, ...endpoint }, this.handler, this.timers);
    await this.endpointListener.start().catch((error: unknown) => {
      if (!(error instanceof ListenError)) throw error;
      this.isEndpointTaken = true;
      this.logger?.warn('the endpoint of default/kubernetes keeps the main port', { error });
    });
  }

  private async startPodListener(): Promise<void> {
    const { podListener, endpoint: _, ...shared } = this.config;
    if (podListener === undefined) return;
    const config = { ...shared, ...podListener, bindAddress: '127.0.0.1' };
    this.podListener = new HttpsServer(config, this.handler, this.timers);
    await this.podListener.start();
  }

  async stop(): Promise<void> {
    if (this.server === undefined) return;
    this.server = undefined;
    await Promise.all([this.close?.(), this.podListener?.stop(), this.endpointListener?.stop()]);
  }

  /** For new connections. */
  useCertificates(config: Pick<HttpsConfig, 'certificate' | 'key' | 'clientCertificateAuthority'>): void {
    this.config = { ...this.config, ...config };
    this.server?.setSecureContext(secureContext(this.config));
    this.endpointListener?.useCertificates(config);
  }

  private serveHttp1(request: IncomingMessage, response: ServerResponse): void {
    request.on('error', () => response.destroy());
    response.on('error', ignore);
    const lacksHost = request.httpVersion === '1.1' && request.headers.host === undefined;
    void this.serve(
      http1Exchange(request, response),
      lacksHost ? badRequest('missing required Host header') : undefined,
    );
  }

  private async serve(exchange: ServedExchange, problem?: Error): Promise<void> {
    const { incoming, input, output } = exchange;
    const gone = new AbortController();
    let isSent = false;
    output.on('close', () => isSent || gone.abort());
    try {
      const body = problem ? undefined : input ? await readBody(input, this.timers) : nothing;
      if (body === undefined) input?.resume();
      const response = body
        ? await this.handler(requestOf(incoming, body, gone.signal))
        : refusal(problem ?? tooLarge(`limit is ${bodyBytesMax}`));
      // HTTP/2 lets one connection start and reset requests without limit (CVE-2023-44487).
      if (response.isUnauthenticated) exchange.goAway?.();
      if (response.isLost) return void output.destroy(new Error('injected fault: api-lost'));
      await send(compressed(response, incoming.headers['accept-encoding']?.toString()), exchange, gone.signal);
      isSent = true;
    } catch {
      // The client has left, or a proxied response broke off. Without an error, HTTP/2 would end the stream in order.
      output.destroy(new Error('the response broke off'));
    }
  }

  private async upgrade(incoming: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    const gone = new AbortController();
    socket.once('close', () => gone.abort());
    socket.on('error', () => gone.abort());
    const upgrade = { socket, head, rawHeaders: incoming.rawHeaders };
    const response = await this.handler(requestOf(incoming, nothing, gone.signal, upgrade));
    if (response.hijacked) return;
    if (isForWebSocket(incoming, response)) await serveOverWebSocket(response, incoming, socket, head);
    else await writeRaw(response, socket, gone.signal);
  }
}

function secureContext(config: HttpsConfig): SecureContextOptions {
  const { certificate, key, clientCertificateAuthority, proxyCertificateAuthority } = config;
  return {
    cert: certificate,
    key,
    ciphers: modernCiphers,
    ca: [clientCertificateAuthority, ...(proxyCertificateAuthority ? [proxyCertificateAuthority] : [])],
    // Any certificate of a bundle is trusted, as upstream has it, be it a root or not.
    allowPartialTrustChain: true,
  };
}

/** The server's port cannot be opened; the message names address, port and what to do. */
export class ListenError extends Error {
  override readonly name = 'ListenError';
}

function listenError(error: NodeJS.ErrnoException, address: string, port: number): ListenError {
  return new ListenError(listenProblem(error, address, port), { cause: error });
}

function listenProblem({ code, message }: NodeJS.ErrnoException, address: string, port: number): string {
  switch (code) {
    case 'EADDRINUSE':
      return `port ${port} on ${address} is taken: stop the program that listens there (${listenerCommand(port)} shows it) or configure another port`;
    case 'EACCES':
      return `port ${port} on ${address} needs privileges: run as root or configure a port above 1023`;
    default:
      return `cannot listen on ${address} port ${port}: ${message}`;
  }
}

function listenerCommand(port: number): string {
  if (process.platform === 'darwin') return `lsof -nP -iTCP:${port} -sTCP:LISTEN`;
  return process.platform === 'win32' ? `netstat -ano | findstr :${port}` : `ss -ltnp 'sport = :${port}'`;
}

/** `undefined` as soon as there is more than the server takes. A client that does not get it across in time is cut off. */
function readBody(input: Readable & { readonly aborted?: boolean }, timers: Timers): Promise<Uint8Array | undefined> {
  return new Promise((resolve, reject) => {
    const timer = timers.after(bodyTimeoutMs, () => input.destroy(new Error('the body took too long')));
    const pieces: Buffer[] = [];
    let size = 0;
    const take = (piece: Buffer): void => {
      pieces.push(piece);
      size += piece.length;
      if (size <= bodyBytesMax) return;
      input.off('data', take);
      timer.cancel();
      resolve(undefined);
    };
    const finish = (): void => {
      timer.cancel();
      // A stream that the client has reset ends too.
      if (input.aborted || !input.readableEnded) reject(new Error('the client left before its body was read'));
      else resolve(pieces.length === 1 ? pieces[0] : Buffer.concat(pieces, size));
      input.off('close', finish);
    };
    input.on('data', take).on('end', finish).on('close', finish);
  });
}

/** For a request that has not been read to its end: an HTTP/1.1 connection ends with it. */
function refusal(error: Error): ApiResponse {
  return { ...errorResponse(error), headers: { connection: 'close' } };
}

function requestOf(incoming: Incoming, body: Uint8Array, signal: AbortSignal, upgrade?: UpgradeRequest): ApiRequest {
  const url = incoming.url ?? '/';
  const at = url.indexOf('?');
  return {
    method: incoming.method ?? 'GET',
    path: at < 0 ? url : url.slice(0, at),
    query: new URLSearchParams(at < 0 ? '' : url.slice(at + 1)),
    header: (name) => {
      const value = incoming.headers[name];
      return Array.isArray(value) ? value.join(', ') : value;
    },
    body,
    credentials: credentialsOf(incoming),
    remoteAddress: incoming.socket.remoteAddress,
    signal,
    rawHeaders: incoming.rawHeaders,
    upgrade,
  };
}

function credentialsOf(incoming: Incoming): Credentials {
  const certificate = presentedCertificate(incoming.socket as TLSSocket);
  const token = /^Bearer (.+)$/i.exec(incoming.headers.authorization ?? '')?.[1] ?? webSocketToken(incoming.headers);
  return { certificate, token: token?.trim() };
}

function headersOf(response: ApiResponse, length: number | undefined): ResponseHeaders {
  const warnings = (response.warnings ?? []).map((text) => `299 - "${encodeHeader(text).replace(/["\\]/g, '\\$&')}"`);
  return {
    'content-type': response.contentType,
    'cache-control': 'no-cache, private',
    ...(warnings.length > 0 && { warning: warnings }),
    ...response.headers,
    ...(length !== undefined && { 'content-length': String(length) }),
  };
}

async function send(response: ApiResponse, exchange: ServedExchange, gone: AbortSignal): Promise<void> {
  const { status, body } = response;
  const { incoming, output } = exchange;
  const length = bodyLength(body);
  const headers = headersOf(response, length);
  if (incoming.method === 'HEAD') return exchange.respond(status, headers, nothing);
  if (length !== undefined && length <= wholeBytesMax) return exchange.respond(status, headers, await wholeBody(body));
  exchange.respond(status, headers);
  for await (const chunk of bodyChunks(response.body)) {
    if (gone.aborted) return;
    if (!output.write(chunk)) await drained(output, gone, response.cutOff);
  }
  output.end();
}

/** Resolves when the client has taken what was written, or has left. Disconnects it when `cutOff` aborts before that. */
async function drained(output: Writable, gone: AbortSignal, cutOff?: AbortSignal): Promise<void> {
  if (gone.aborted) return;
  await new Promise<void>((resolve) => {
    // With an error, HTTP/2 resets the stream at once instead of queueing its end behind the data.
    const disconnect = (): void => void output.destroy(new Error('the client does not read'));
    const done = (): void => {
      output.off('drain', done);
      gone.removeEventListener('abort', done);
      cutOff?.removeEventListener('abort', disconnect);
      resolve();
    };
    output.on('drain', done);
    gone.addEventListener('abort', done);
    if (cutOff?.aborted) disconnect();
    else cutOff?.addEventListener('abort', disconnect);
  });
}

/** An answer on a connection that was not taken over after all: it ends with the answer. */
async function writeRaw(response: ApiResponse, socket: Duplex, gone: AbortSignal): Promise<void> {
  socket.write(`HTTP/1.1 ${response.status} \r\nContent-Type: ${response.contentType}\r\nConnection: close\r\n\r\n`);
  for await (const chunk of bodyChunks(response.body)) {
    if (gone.aborted) return;
    if (!socket.write(chunk)) await drained(socket, gone, response.cutOff);
  }
  socket.end();
}
