import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { decide } from './decide.ts';
import { type Headers, problemOfChanges } from './headers.ts';
import { normalPath, type RequestHead, requestHead } from './request-head.ts';
import type { Filters, Match, Route } from './route.ts';
import { RouteTable } from './route-table.ts';

const backend = (name: string, weight = 1) => ({ weight, service: { namespace: 'default', name, port: 80 } });
const route = (name: string, match: Partial<Match>, more: Partial<Route> = {}): Route => ({
  hostname: '',
  match: { type: 'Prefix', path: '/', ...match },
  backends: [backend(name)],
  ...more,
});

function decision(routes: Route[], url: string, { headers = {} as Headers, method = 'GET', chance = 0 } = {}) {
  const head = requestHead(method, `http://${url}`, headers) as RequestHead;
  const table = new RouteTable([
    { port: 80, hostname: '', routes },
    { port: 80, hostname: '*.apart', routes: [] },
  ]);
  return decide(head, table.routeOf(head), { scheme: 'http', port: 8080, client: '192.0.2.1' }, chance);
}

describe('a request', () => {
  const routes = [
    route('default', { type: 'Any', path: '' }),
    route('prefix', { path: '/a/' }),
    route('younger', { path: '/a' }),
    route('longer', { path: '/a/b' }),
    route('exact', { type: 'Exact', path: '/a/b' }),
    route('start', { type: 'Start', path: '/s' }),
    route('query', { path: '/a', query: [{ name: 'q', value: 'x y' }] }),
    route('header', { path: '/a', headers: [{ name: 'h', value: '1' }] }),
    route('method', { path: '/a', method: 'PUT' }),
    route('one label', {}, { hostname: '*.one', isOneLabel: true }),
    route('any labels', {}, { hostname: '*.many' }),
    route('host', {}, { hostname: 'x.many' }),
    route('', { path: '/w' }, { backends: [backend('never', 0), backend('light'), backend('heavy', 3)] }),
  ];

  it.each<[string, string, object]>([
    ['h/a', 'prefix', {}],
    ['h/ab', 'default', {}],
    ['h/A', 'default', {}],
    ['h/a/b?c', 'exact', {}],
    ['h/a/b/', 'longer', {}],
    ['h/sun', 'start', {}],
    ['h/a/%2e%2E/%73', 'start', {}],
    ['h/a%2Fb', 'default', {}],
    ['h/a?q=x+y', 'query', {}],
    ['h/a?q=x+y', 'header', { headers: { h: '1' } }],
    ['h/a', 'method', { headers: { h: '1' }, method: 'PUT' }],
    ['x.one/', 'one label', {}],
    ['y.x.one/', 'default', {}],
    ['one/', 'default', {}],
    ['y.x.many/', 'any labels', {}],
    ['X.Many.:80/a', 'host', {}],
    ['h/w', 'light', { chance: 0 }],
    ['h/w', 'heavy', { chance: 0.25 }],
  ])('for %s goes to "%s"', (url, name, options) => {
    expect(decision(routes, url, options)).toMatchObject({ service: { name } });
  });

  it('sees only the routes of its most specific listener', () => {
    expect(decision(routes, 'x.apart/a')).toMatchObject({ status: 404 });
  });

  it('loses what it says of its connection and its origin', () => {
    const headers = { connection: 'Mine', mine: '1', forwarded: 'for=me', 'x-forwarded-for': 'me', kept: '1' };
    const passed = decision(routes, 'h/', { headers }).headers;
    expect(passed).toMatchObject({ host: 'h', kept: '1', 'x-forwarded-for': '192.0.2.1' });
    for (const name of ['connection', 'mine', 'forwarded']) expect(passed).not.toHaveProperty(name);
  });

  it.each<[Filters, object]>([
    [{ urlRewrite: { hostname: 'o', path: { replacePrefixMatch: '/' } } }, { target: '/b?q', headers: { host: 'o' } }],
    [{ urlRewrite: { path: { replaceFullPath: '/c' } } }, { target: '/c?q' }],
    [{ requestRedirect: { hostname: 'o' } }, { status: 302, headers: { location: 'http://o:8080/a/b?q' } }],
    [
      { requestRedirect: { scheme: 'https', statusCode: 301 } },
      { status: 301, headers: { location: 'https://h/a/b?q' } },
    ],
    [{ requestHeaderModifier: { add: [{ name: 'H', value: '2' }] } }, { headers: { h: '1,2' } }],
  ])('is changed by %j', (filters, expected) => {
    expect(decision([route('a', { path: '/a' }, { filters })], 'h/a/b?q', { headers: { h: '1' } })).toMatchObject({
      ...expected,
    });
  });
});

it('filters cannot change where a header or a message ends', () => {
  expect(problemOfChanges({ remove: ['Content-Length'] })).toBe('the header content-length cannot be changed');
  expect(problemOfChanges({ set: [{ name: 'a', value: '1\r\nb: 2' }] })).toContain('not printable');
});

it('a normal path stays as it is, also for a backend that resolves it again', async () => {
  const pieces = fc.array(fc.constantFrom('/', '.', '..', '%2e', '%2F', '%', '2', 'e', '%65', '%32'));
  const property = fc.property(pieces, (parts) => {
    const path = normalPath(`/${parts.join('')}`);
    return normalPath(path) === path && new URL(`http://h${path}`).pathname === path;
  });
  await fc.assert(property, { seed: 1, numRuns: 2000 });
});
