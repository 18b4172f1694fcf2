import { parseDuration } from '@orrery/runtime';
import { problemOfChanges } from '../routing/headers.ts';
import type { Backend, Filters, Match, Route } from '../routing/route.ts';
import type { BackendReference, HttpFilter, HttpMatch, HttpRoute, HttpRule } from './gateway-api.ts';
import type { GrantedReferences } from './granted-references.ts';
import type { Fault } from './verdicts.ts';

export interface ReadRoute {
  /** One for each match of each rule. */
  readonly routes: readonly Omit<Route, 'hostname'>[];
  /** Why the HTTPRoute is not served at all. */
  readonly unsupported: Fault | undefined;
  /** The first backend that is invalid. */
  readonly unresolved: Fault | undefined;
}

const backendFilters = ['RequestHeaderModifier', 'ResponseHeaderModifier'];
const ruleFilters = [...backendFilters, 'RequestRedirect', 'URLRewrite'];
/** Timers fire at once beyond it. */
const timeoutMax = 2 ** 31 - 1;

export function readHttpRoute(route: HttpRoute, references: GrantedReferences): ReadRoute {
  const { rules = [] } = route.spec;
  const faults: Fault[] = [];
  const backendOf = (reference: BackendReference): Backend => {
    const { weight = 1, filters } = reference;
    const service = references.backend(route, reference);
    if (!('reason' in service)) return { weight, service, filters: merged(filters) };
    faults.push(service);
    return { weight };
  };
  const routes = rules.flatMap(({ matches, filters, backendRefs = [], timeouts }) => {
    const action = { filters: merged(filters), backends: backendRefs.map(backendOf), timeout: shortest(timeouts) };
    return (matches?.length ? matches : [{}]).map((match) => ({ match: matchOf(match), ...action }));
  });
  const message = rules.flatMap(problemsOf).find(Boolean);
  return { routes, unresolved: faults[0], unsupported: message ? { reason: 'UnsupportedValue', message } : undefined };
}

function matchOf({ path, method, headers, queryParams }: HttpMatch): Match {
  return {
    type: path?.type === 'Exact' ? 'Exact' : 'Prefix',
    path: path?.value ?? '/',
    method,
    headers: headers?.map(({ name, value }) => ({ name: name.toLowerCase(), value })),
    query: queryParams,
  };
}

/** The API allows each type of these filters once. */
function merged(filters: readonly HttpFilter[] = []): Filters {
  return Object.assign({}, ...filters);
}

function shortest(timeouts: HttpRule['timeouts'] = {}): number | undefined {
  const times = Object.values(timeouts).flatMap((text) => parseDuration(text) || []);
  return times.length > 0 ? Math.min(...times, timeoutMax) : undefined;
}

function problemsOf({ matches = [], filters = [], backendRefs = [] }: HttpRule): (string | undefined)[] {
  const comparisons = matches.flatMap(({ path, headers = [], queryParams = [] }) => [path, ...headers, ...queryParams]);
  return [
    comparisons.some((one) => one?.type === 'RegularExpression') ? 'regular expressions are not supported' : undefined,
    ...filters.map((filter) => problemOfFilter(filter, ruleFilters)),
    ...backendRefs.flatMap((backend) => backend.filters ?? []).map((filter) => problemOfFilter(filter, backendFilters)),
  ];
}

function problemOfFilter(filter: HttpFilter, supported: readonly string[]): string | undefined {
  if (!supported.includes(filter.type)) return `the filter ${filter.type} is not supported here`;
  const { replaceFullPath, replacePrefixMatch = '' } = (filter.urlRewrite ?? filter.requestRedirect)?.path ?? {};
  if (/[^!-~]/.test(replaceFullPath ?? replacePrefixMatch))
    return `the path of the filter ${filter.type} is not percent-encoded`;
  return problemOfChanges(filter.requestHeaderModifier ?? filter.responseHeaderModifier);
}
