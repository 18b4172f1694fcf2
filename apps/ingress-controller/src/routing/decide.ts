import { changeHeaders, endToEnd, type Headers, withRepeated } from './headers.ts';
import type { RequestHead } from './request-head.ts';
import type { Backend, Redirect, Rewrite, Route, ServicePortName } from './route.ts';

/** How a request has come. */
export interface Arrival {
  readonly scheme: 'http' | 'https';
  /** The listener's. */
  readonly port: number;
  readonly client: string;
}

/** The proxy answers by itself. */
export interface OwnAnswer {
  readonly status: number;
  readonly text: string;
  readonly headers?: Headers;
}

/** The request goes on to a Service. */
export interface Onward {
  readonly route: Route;
  readonly backend: Backend;
  readonly service: ServicePortName;
  readonly method: string;
  readonly target: string;
  readonly headers: Headers;
}

const via = '1.1 orrery';
/** Ends the circle of a route whose backend is the proxy itself. */
const hopsMax = 8;

/** What becomes of a request on its route. `chance`, from 0 to under 1, chooses among the backends. */
export function decide(
  request: RequestHead,
  route: Route | undefined,
  arrival: Arrival,
  chance: number,
): OwnAnswer | Onward {
  if (!route) return { status: 404, text: 'no route for this host and path' };
  const { requestRedirect, urlRewrite, requestHeaderModifier, responseHeaderModifier } = route.filters ?? {};
  const target = targetOf(request, route, requestRedirect ?? urlRewrite);
  if (requestRedirect) {
    const headers = { location: originOf(request, arrival, requestRedirect) + target };
    changeHeaders(headers, responseHeaderModifier);
    return { status: requestRedirect.statusCode ?? 302, text: 'moved', headers };
  }
  const backend = chosen(route.backends, chance);
  if (!backend?.service) return { status: 500, text: 'the route has no valid backend' };
  const before = request.headers.via;
  if (before && String(before).split(via).length > hopsMax) return { status: 508, text: 'the route leads in a circle' };
  const headers = forwardedHeaders(request, arrival);
  headers.host = urlRewrite?.hostname ?? request.authority;
  changeHeaders(headers, requestHeaderModifier);
  changeHeaders(headers, backend.filters?.requestHeaderModifier);
  headers.via = before ? `${before}, ${via}` : via;
  return { route, backend, service: backend.service, method: request.method, target, headers };
}

/** The headers of an endpoint's answer, as the client gets them. */
export function answerHeaders(received: Headers, { route, backend }: Onward): Headers {
  const headers = endToEnd(received);
  changeHeaders(headers, backend.filters?.responseHeaderModifier);
  changeHeaders(headers, route.filters?.responseHeaderModifier);
  return headers;
}

/** What a client says of its own origin is replaced: backends trust these headers. */
function forwardedHeaders(request: RequestHead, { client, scheme, port }: Arrival): Headers {
  const headers = endToEnd(withRepeated(request.headers, request.rawHeaders));
  if (headers.forwarded !== undefined) delete headers.forwarded;
  headers['x-real-ip'] = client;
  headers['x-forwarded-for'] = client;
  headers['x-forwarded-host'] = request.authority;
  headers['x-forwarded-port'] = String(port);
  headers['x-forwarded-proto'] = scheme;
  return headers;
}

function chosen(backends: readonly Backend[], chance: number): Backend | undefined {
  let rest = chance * backends.reduce((sum, { weight }) => sum + weight, 0);
  return backends.find(({ weight }) => {
    rest -= weight;
    return rest < 0;
  });
}

function targetOf({ path, search }: RequestHead, { match }: Route, rewrite: Rewrite | undefined): string {
  if (!rewrite?.path) return path + search;
  const { replaceFullPath, replacePrefixMatch = '' } = rewrite.path;
  const changed = replaceFullPath ?? replacePrefixMatch.replace(/\/$/, '') + path.slice(match.path.length);
  return (changed.startsWith('/') ? changed : `/${changed}`) + search;
}

function originOf(request: RequestHead, arrival: Arrival, redirect: Redirect): string {
  const scheme = redirect.scheme ?? arrival.scheme;
  const usual = scheme === 'https' ? 443 : 80;
  const port = redirect.port ?? (redirect.scheme ? usual : arrival.port);
  return `${scheme}://${redirect.hostname ?? request.hostname}${port === usual ? '' : `:${port}`}`;
}
