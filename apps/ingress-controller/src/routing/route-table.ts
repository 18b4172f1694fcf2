import { mostSpecific, patternsOf } from './hostnames.ts';
import { normalPath, type RequestHead } from './request-head.ts';
import type { Certificate, Listener, Match, Route } from './route.ts';

interface IndexedListener extends Pick<Listener, 'certificates'> {
  /** By host name, in the order in which they are tried. */
  readonly routes: ReadonlyMap<string, readonly Route[]>;
}

/** The listeners of one port. A change makes a new table. */
export class RouteTable {
  private readonly listeners = new Map<string, IndexedListener>();

  constructor(listeners: readonly Listener[]) {
    for (const { hostname, certificates, routes } of listeners) {
      const sorted = routes.map(withNormalPath).sort((a, b) => byPrecedence(a.match, b.match));
      this.listeners.set(hostname, { certificates, routes: Map.groupBy(sorted, (route) => route.hostname) });
    }
  }

  routeOf(request: RequestHead): Route | undefined {
    const patterns = patternsOf(request.hostname);
    const listener = mostSpecific(this.listeners, patterns);
    for (const [labels, pattern] of patterns.entries()) {
      const isDeep = labels > 1 && pattern !== '';
      const found = listener?.routes
        .get(pattern)
        ?.find((route) => !(isDeep && route.isOneLabel) && matches(route.match, request));
      if (found) return found;
    }
    return undefined;
  }

  /** `serverName` is empty for a client that names no server. */
  certificateOf(serverName: string): Certificate | undefined {
    const patterns = patternsOf(serverName.toLowerCase());
    const certificates = mostSpecific(this.listeners, patterns)?.certificates;
    return certificates && mostSpecific(certificates, patterns);
  }
}

/** A prefix loses its last slash, so `/` becomes empty. */
function withNormalPath(route: Route): Route {
  const { type, path } = route.match;
  const hasSlash = type === 'Prefix' && path.endsWith('/');
  return { ...route, match: { ...route.match, path: normalPath(hasSlash ? path.slice(0, -1) : path) } };
}

const typeRanks = { Exact: 2, Prefix: 1, Start: 1, Any: 0 };

/** The Gateway API's order, which contains that of Ingresses. */
function byPrecedence(a: Match, b: Match): number {
  return (
    typeRanks[b.type] - typeRanks[a.type] ||
    b.path.length - a.path.length ||
    Number(b.method !== undefined) - Number(a.method !== undefined) ||
    (b.headers?.length ?? 0) - (a.headers?.length ?? 0) ||
    (b.query?.length ?? 0) - (a.query?.length ?? 0)
  );
}

function matches({ type, path, method, headers, query }: Match, request: RequestHead): boolean {
  if (!request.path.startsWith(path)) return false;
  const next = request.path[path.length];
  if (next !== undefined && (type === 'Exact' || (type === 'Prefix' && next !== '/'))) return false;
  if (method !== undefined && method !== request.method) return false;
  if (headers?.some(({ name, value }) => request.headers[name] !== value)) return false;
  return !query?.some(({ name, value }) => new URLSearchParams(request.search).get(name) !== value);
}
