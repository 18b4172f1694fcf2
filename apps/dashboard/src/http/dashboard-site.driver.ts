import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import type { History } from '@orrery/history';
import { errorMessage } from '@orrery/runtime';
import { WebSocketServer } from 'ws';
import { isAllowedHost, isSameOrigin, sessionCookie, sessionIdOf } from '../access/request-guard.ts';
import type { Credentials, Sessions } from '../access/sessions.ts';
import {
  type ClusterBus,
  type Context,
  type Endpoint,
  fields,
  optional,
  type Problem,
  problemOf,
  RequestError,
  type Session,
  statusOfReason,
  text,
} from '../endpoint/index.ts';
import { serveFeeds } from './live-socket.driver.ts';
import { servePage } from './page-files.driver.ts';

export interface SiteParts {
  /** Of the cluster or the file, for the page's title. */
  readonly name: string;
  readonly host: Context['host'];
  readonly history?: History | undefined;
  readonly cluster?: ClusterBus | undefined;
  /** Names in `Host` besides those of loopback. */
  readonly allowedHosts?: readonly string[] | undefined;
  /** Lets users sign in with a bearer token. */
  readonly bearerCredentials?: ((token: string) => Credentials) | undefined;
}

/** The response of `/api/session`. */
export interface SessionState {
  readonly name: string;
  readonly isSignedIn: boolean;
  readonly acceptsBearerToken: boolean;
  /** Why the sign-in failed. */
  readonly problem?: Problem | undefined;
}

/** Twice the largest object. */
const requestBytesMax = 6 * 1024 * 1024;
const signInBytesMax = 64 * 1024;
const socketsMax = 256;
const sessionCheckMs = 2000;
const signIn = fields({ token: optional(text), bearerToken: optional(text) });
const commonHeaders = new Map([
  ['cache-control', 'no-store'],
  ['content-security-policy', "default-src 'none'; frame-ancestors 'none'"],
  ['cross-origin-opener-policy', 'same-origin'],
  ['cross-origin-resource-policy', 'same-origin'],
  ['referrer-policy', 'same-origin'],
  ['x-content-type-options', 'nosniff'],
]);

/** Responds to the browser: the page, `/api/session`, calls and the WebSocket. */
export class DashboardSite {
  private readonly sockets = new WebSocketServer({ noServer: true, maxPayload: requestBytesMax });

  constructor(
    private readonly parts: SiteParts,
    private readonly sessions: Sessions,
    private readonly endpoints: ReadonlyMap<string, Endpoint>,
  ) {}

  async respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [path = ''] = (request.url ?? '').split('?');
    response.setHeaders(commonHeaders);
    try {
      if (!path.startsWith('/api/') && (request.method === 'GET' || request.method === 'HEAD')) {
        this.checkHost(request);
        return await servePage(path, request, response);
      }
      this.checkOrigin(request);
      if (request.method !== 'POST') throw new RequestError('invalid', 'Calls must use POST.');
      sendJson(response, 200, await this.call(path.slice('/api/'.length), request, response));
    } catch (error) {
      if (response.destroyed) return;
      const problem = this.problem(error);
      sendJson(response, statusOfReason[problem.reason], { problem });
    }
  }

  async upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    try {
      this.checkOrigin(request);
      const session = await this.sessionOf(request);
      if (request.url !== '/api/live') throw new RequestError('not-found', 'not found');
      if (this.sockets.clients.size >= socketsMax) throw new RequestError('unavailable', 'too many pages');
      this.sockets.handleUpgrade(request, socket, head, (webSocket) => {
        const id = sessionIdOf(request.headers);
        const checks = this.parts.host.timers.every(sessionCheckMs, () => void this.sessions.verified(id));
        webSocket.on('close', () => checks.cancel());
        serveFeeds(webSocket, session, {
          endpoint: (name) => this.endpoints.get(name),
          context: (signal) => this.context(session, signal),
          problem: (error) => this.problem(error),
        });
      });
    } catch (error) {
      socket.end(`HTTP/1.1 ${statusOfReason[this.problem(error).reason]} Rejected\r\nconnection: close\r\n\r\n`);
    }
  }

  /** Failures of handlers are part of a 200 response, since browsers log every other status as an error. */
  private async call(name: string, request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    if (name === 'session') return this.signIn(request, response);
    const session = await this.sessionOf(request);
    if (name === 'sign-out') {
      this.sessions.end(sessionIdOf(request.headers));
      response.setHeader('set-cookie', sessionCookie(request.headers));
      return {};
    }
    const endpoint = this.endpoints.get(name);
    if (endpoint?.kind !== 'call') throw new RequestError('not-found', `There is no call ${name}.`);
    const input = endpoint.check(await readJson(request, requestBytesMax), 'input');
    const left = new AbortController();
    response.on('close', () => left.abort());
    try {
      return { data: await endpoint.handle(input, this.context(session, left.signal)) };
    } catch (error) {
      return left.signal.aborted ? {} : { problem: this.problem(error) };
    }
  }

  private async signIn(request: IncomingMessage, response: ServerResponse): Promise<SessionState> {
    const { name, bearerCredentials } = this.parts;
    const { token, bearerToken } = signIn(await readJson(request, signInBytesMax), 'input');
    const state = { name, acceptsBearerToken: bearerCredentials !== undefined };
    const previous = sessionIdOf(request.headers);
    let problem: Problem | undefined;
    try {
      const id = await (token !== undefined ? this.sessions.redeem(token) : this.openWithBearer(bearerToken));
      if (id !== undefined) {
        this.sessions.end(previous);
        response.setHeader('set-cookie', sessionCookie(request.headers, id));
        return { ...state, isSignedIn: true };
      }
    } catch (error) {
      problem = this.problem(error);
    }
    return { ...state, isSignedIn: this.sessions.find(previous) !== undefined, problem };
  }

  private openWithBearer(token: string | undefined): Promise<string> | undefined {
    if (token === undefined) return undefined;
    if (!this.parts.bearerCredentials) throw new RequestError('unsupported', 'Sign in with `orrery dashboard`.');
    if (!/^[!-~]+$/.test(token)) throw new RequestError('invalid', 'This is not a bearer token.');
    return this.sessions.open(this.parts.bearerCredentials(token));
  }

  private async sessionOf({ headers }: IncomingMessage): Promise<Session> {
    const session = await this.sessions.verified(sessionIdOf(headers));
    if (!session) throw new RequestError('unauthenticated', 'You are not signed in.');
    return session;
  }

  private context(session: Session, signal: AbortSignal): Context {
    const { host, history, cluster } = this.parts;
    if (session.isAdmin) return { session, host, signal, history, cluster };
    return { session, host, signal, history: undefined, cluster: undefined };
  }

  private checkHost({ headers }: IncomingMessage): void {
    if (!isAllowedHost(headers, this.parts.allowedHosts ?? []))
      throw new RequestError('forbidden', 'This Host is not allowed. Use 127.0.0.1, or add it to allowedHosts.');
  }

  private checkOrigin(request: IncomingMessage): void {
    this.checkHost(request);
    if (!isSameOrigin(request.headers)) throw new RequestError('forbidden', 'This Origin is not allowed.');
  }

  private problem(error: unknown): Problem {
    const known = problemOf(error);
    if (known) return known;
    this.parts.host.logger.error('dashboard request failed', { error });
    return { reason: 'internal', message: errorMessage(error) };
  }
}

async function readJson(request: IncomingMessage, bytesMax: number): Promise<unknown> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of request) {
    size += chunk.length;
    if (size <= bytesMax) chunks.push(chunk);
  }
  if (size > bytesMax) throw new RequestError('invalid', `The request is larger than ${bytesMax} bytes.`);
  try {
    return JSON.parse(Buffer.concat(chunks).toString());
  } catch {
    throw new RequestError('invalid', 'The request is not JSON.');
  }
}

function sendJson(response: ServerResponse, status: number, body: unknown): void {
  const json = JSON.stringify(body);
  response.writeHead(status, { 'content-type': 'application/json' }).end(json);
}
