import { createHash, timingSafeEqual } from 'node:crypto';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { errorMessage } from '@orrery/runtime';
import { listenOnHost } from '../../channels/rootless/host-requests.driver.ts';

/** Prometheus gives up after 10 s; before that it gets the reason. */
const pageTimeoutMs = 9_000;
/** Further requests get 503. */
const concurrencyMax = 256;

/** Metrics as text, or an object to send as JSON; `undefined` is a 404. A rejection is a 503, so that the target is down. */
export type Pages = (path: string, request: PageRequest) => Promise<string | object | undefined>;

export interface PageRequest {
  /** The address at which the client has reached the server. */
  readonly host: string;
  readonly signal: AbortSignal;
}

export interface PageServerOptions {
  /** Left out: all addresses. */
  readonly address?: string;
  readonly port: number;
  /** The bearer token that clients need; while it is `undefined`, all are rejected. Left out: they need none. */
  readonly token?: () => string | undefined;
}

type Reply = readonly [status: number, body: string, headers?: Readonly<Record<string, string>>];

/** Serves read-only pages to Prometheus over HTTP. Rejects if the port cannot be bound. */
export async function servePages({ address, port, token }: PageServerOptions, pages: Pages): Promise<Server> {
  let inFlight = 0;
  const reply = async (request: IncomingMessage): Promise<Reply> => {
    if (token && !hasToken(request, token())) return [401, 'Unauthorized\n', { 'www-authenticate': 'Bearer' }];
    if (request.method !== 'GET') return [405, 'Method Not Allowed\n', { allow: 'GET' }];
    if (inFlight >= concurrencyMax) return [503, `more than ${concurrencyMax} scrapes at once\n`];
    inFlight++;
    return pageReply(request, pages).finally(() => inFlight--);
  };
  const server = createServer(async (request, response) => {
    const [status, body, headers] = await reply(request);
    response.writeHead(status, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8', ...headers }).end(body);
  });
  await listenOnHost(server, address, port);
  return server;
}

async function pageReply({ url = '', headers: { host = '' } }: IncomingMessage, pages: Pages): Promise<Reply> {
  try {
    const page = await pages(url.split('?')[0] ?? '', { host, signal: AbortSignal.timeout(pageTimeoutMs) });
    if (page === undefined) return [404, 'Not Found\n'];
    return typeof page === 'string' ? [200, page] : [200, JSON.stringify(page), { 'content-type': 'application/json' }];
  } catch (error) {
    return [503, `${errorMessage(error)}\n`];
  }
}

function hasToken({ headers: { authorization = '' } }: IncomingMessage, token: string | undefined): boolean {
  const digest = (text: string) => createHash('sha256').update(text).digest();
  return token !== undefined && timingSafeEqual(digest(authorization), digest(`Bearer ${token}`));
}
