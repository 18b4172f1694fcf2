import type { ClientRequest, IncomingMessage } from 'node:http';
import { pipeline } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { HttpConnections, ProxyError } from '@orrery/runtime/http';
import { causeHeader } from '../cause/write-cause.ts';
import { termHeader } from '../election/term.ts';
import { accessOptions } from './access-options.ts';
import {
  type ApiStreamOptions,
  type ApiTransport,
  type ApiTransportRequest,
  type ApiTransportResponse,
  type ApiTransportStream,
  ApiUnreachableError,
  isForLease,
  wholeAnswer,
} from './api-transport.ts';
import { type ClusterAccess, hasCredentials, KubeconfigError, serverUrl } from './cluster-access.ts';

const socketsMax = 16;
const timeoutMs = 30_000;
/** A NAT or a proxy can drop an unused connection silently, and each of those would cost a request its whole timeout. */
const idleTimeoutMs = 25_000;

/** Requests over kept-alive HTTPS connections, at most 16 at once; more wait. Answers that last, and leases, have connections of their own. */
export class HttpsTransport implements ApiTransport {
  readonly host: string;
  private readonly access: ClusterAccess;
  private readonly server: URL;
  private readonly shared: HttpConnections;
  private readonly own: HttpConnections;

  /** `environment` names proxies and CAs. Throws `KubeconfigError`. */
  constructor(access: ClusterAccess, environment = process.env) {
    this.server = serverUrl(access);
    this.host = this.server.host;
    this.access = this.server.protocol === 'http:' ? withoutCredentials(access) : withRunnablePlugin(access);
    this.shared = new HttpConnections({ environment, keepAlive: true, timeout: idleTimeoutMs, maxSockets: socketsMax });
    this.own = new HttpConnections({ environment, keepAlive: true, timeout: idleTimeoutMs });
  }

  async send(request: ApiTransportRequest): Promise<ApiTransportResponse> {
    return wholeAnswer(await this.open(request));
  }

  async open(
    request: ApiTransportRequest,
    { signal, silenceMaxMs }: ApiStreamOptions = {},
  ): Promise<ApiTransportStream> {
    const { method, path, contentType, accept = 'application/json', body } = request;
    const headers: Record<string, string | number> = { accept };
    if (contentType !== '') headers['content-type'] = contentType;
    if (body.length > 0) headers['content-length'] = body.length;
    if (this.access.compression) headers['accept-encoding'] = 'gzip';
    if (request.cause !== undefined) headers[causeHeader] = request.cause;
    if (request.term !== undefined) headers[termHeader] = request.term;
    if (request.traceParent !== undefined) headers.traceparent = request.traceParent;
    const options = await accessOptions(this.access, headers, signal);
    const url = new URL(this.server.pathname.replace(/\/+$/, '').replace(/^\/+/, '/') + path, this.server);

    const timeout = silenceMaxMs ?? timeoutMs;
    const connections = silenceMaxMs === undefined && !isForLease(request) ? this.shared : this.own;
    return new Promise((resolve, reject) => {
      const outgoing = connections.request(url, { ...options, method, timeout });
      outgoing.on('error', (error) => reject(unreachable(path, error, isInHandshake(outgoing))));
      outgoing.on('socket', (socket) => socket.off('error', ignoreLateAbort).on('error', ignoreLateAbort));
      outgoing.on('timeout', () => outgoing.destroy(new Error(`nothing came for ${timeout} ms`)));
      outgoing.on('response', (response) => {
        const { statusCode: status = 0 } = response;
        if (status === 401) this.access.credentialSource?.invalidate();
        const retryAfterSeconds = status < 429 ? undefined : retryAfterIn(response);
        resolve({ status, retryAfterSeconds, warnings: warningsOf(response), body: bodyOf(response, path) });
      });
      outgoing.end(body);
    });
  }

  close(): void {
    this.shared.close();
    this.own.close();
  }
}

/** If a complete but unread response is aborted, Node emits the error on a socket that has no listener any more. */
function ignoreLateAbort(): void {}

/** kubectl sends no credentials without TLS either; it does impersonate. */
function withoutCredentials({ server, proxyUrl, impersonate, userAgent, compression }: ClusterAccess): ClusterAccess {
  return { server, proxyUrl, impersonate, userAgent, compression };
}

/** Requests would otherwise be anonymous, without a word. */
function withRunnablePlugin(access: ClusterAccess): ClusterAccess {
  const { credentialPlugin, credentialSource, currentToken } = access;
  if (!credentialPlugin || credentialSource || currentToken || hasCredentials(access)) return access;
  throw new KubeconfigError(
    `exec: the credential plugin ${credentialPlugin.command} runs only with readKubeconfigFile`,
  );
}

function warningsOf(response: IncomingMessage): string[] | undefined {
  if (response.headers.warning === undefined) return undefined;
  return response.headersDistinct.warning?.map((header) =>
    Buffer.from(/^299 \S+ "(.*)"/.exec(header)?.[1] ?? header, 'latin1')
      .toString()
      .replaceAll(/\\(.)/g, '$1'),
  );
}

/** client-go ignores the form with a date, too. */
function retryAfterIn({ headers: { 'retry-after': header = '' } }: IncomingMessage): number | undefined {
  return /^\d+$/.test(header) ? Number(header) : undefined;
}

async function* bodyOf(response: IncomingMessage, path: string): AsyncIterable<Uint8Array> {
  try {
    if (response.headers['content-encoding'] !== 'gzip') return yield* response as AsyncIterable<Uint8Array>;
    const { createGunzip } = await import('node:zlib');
    // The iteration throws the pipeline's error.
    yield* pipeline(response, createGunzip(), () => undefined) as AsyncIterable<Uint8Array>;
  } catch (error) {
    throw unreachable(path, error as Error);
  }
}

/** The server's certificate has no verdict yet. No request is sent before that. */
function isInHandshake({ socket }: ClientRequest): boolean {
  const tls = socket as Partial<TLSSocket> | null;
  return tls?.authorized === false && !tls.authorizationError;
}

function unreachable(path: string, cause: NodeJS.ErrnoException, inHandshake = false): ApiUnreachableError {
  // A TCP load balancer without a backend accepts the connection, and then closes it.
  const isUnsent =
    (inHandshake && cause.code === 'ECONNRESET') || cause.code === 'ECONNREFUSED' || cause instanceof ProxyError;
  return new ApiUnreachableError(path, isUnsent ? 'no' : 'unknown', { cause });
}
