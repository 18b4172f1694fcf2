import { booleanParameter } from '@orrery/api/objects';
import { parseTime } from '@orrery/runtime';
import type { LogOptions } from '../logs/log-reader.ts';
import type { ContainerPath, StreamRequest } from './kubelet-api.ts';

/** Paths that take no options. */
const pages = {
  '/healthz': 'healthz',
  '/healthz/ping': 'healthz',
  '/runningpods': 'runningPods',
  '/pods': 'pods',
  '/metrics': 'metrics',
  '/metrics/cadvisor': 'cadvisorMetrics',
  '/metrics/probes': 'probeMetrics',
  '/metrics/resource': 'resourceMetrics',
  '/stats/summary': 'statsSummary',
  '/configz': 'configuration',
} as const;

/** A request to the kubelet's API, understood. */
export type KubeletRequest =
  | { readonly kind: (typeof pages)[keyof typeof pages] }
  | {
      readonly kind: 'logs';
      readonly path: ContainerPath;
      readonly options: LogOptions & { readonly previous: boolean };
    }
  | { readonly kind: 'nodeLogs'; readonly path: string; readonly query: URLSearchParams }
  | { readonly kind: 'run'; readonly path: ContainerPath; readonly command: readonly string[] }
  | { readonly kind: 'checkpoint'; readonly path: ContainerPath; readonly timeout: string }
  | { readonly kind: 'tunnel'; readonly address: string; readonly port: number }
  | { readonly kind: 'stream'; readonly request: StreamRequest };

/** Where a request goes once `..` is resolved: who checks the client and who answers must see the same path. */
export function requestUrl(target = '/'): URL {
  return new URL(target, 'https://kubelet');
}

/** Reads path and query of upstream's kubelet API; undefined where there is no such path. `now`: for `sinceSeconds`. */
export function parseKubeletRequest(url: URL, now: number): KubeletRequest | undefined {
  const page = pages[url.pathname.replace(/(?<=.)\/$/, '') as keyof typeof pages];
  if (page !== undefined) return { kind: page };
  const [area, namespace, pod, ...rest] = url.pathname.split('/').slice(1).map(decodeURIComponent);
  const query = url.searchParams;
  if (area === 'logs') return { kind: 'nodeLogs', path: [namespace, pod, ...rest].filter(Boolean).join('/'), query };
  if (area === 'tunnel')
    return { kind: 'tunnel', address: query.get('address') ?? '', port: Number(query.get('port')) };
  if (!namespace || !pod) return undefined;
  if (area === 'portForward') {
    const ports = query
      .getAll('port')
      .flatMap((value) => value.split(','))
      .map(Number)
      .filter(Number.isInteger);
    return { kind: 'stream', request: { kind: 'portForward', namespace, pod, ports } };
  }
  const container = rest.at(-1);
  if (!container) return undefined;
  const path = { namespace, pod, container };
  const streams = {
    tty: booleanParameter(query, 'tty') ?? false,
    stdin: booleanParameter(query, 'input') ?? false,
    stdout: booleanParameter(query, 'output') ?? false,
    stderr: booleanParameter(query, 'error') ?? false,
  };
  switch (area) {
    case 'containerLogs':
      return { kind: 'logs', path, options: logOptions(query, now) };
    case 'run':
      return { kind: 'run', path, command: (query.get('cmd') ?? '').split(' ') };
    case 'checkpoint':
      return { kind: 'checkpoint', path, timeout: query.get('timeout') ?? '0' };
    case 'exec':
      return { kind: 'stream', request: { kind: 'exec', path, command: query.getAll('command'), ...streams } };
    case 'attach':
      return { kind: 'stream', request: { kind: 'attach', path, ...streams } };
    default:
      return undefined;
  }
}

function logOptions(query: URLSearchParams, now: number): LogOptions & { previous: boolean } {
  const since = sinceOf(query, now);
  const stream = query.get('stream');
  return {
    previous: booleanParameter(query, 'previous') ?? false,
    follow: booleanParameter(query, 'follow') ?? false,
    timestamps: booleanParameter(query, 'timestamps') ?? false,
    stream: stream === 'Stdout' ? 'stdout' : stream === 'Stderr' ? 'stderr' : 'all',
    ...(since === undefined ? {} : { since }),
    ...numberOption(query, 'tailLines'),
    ...numberOption(query, 'limitBytes'),
  };
}

function sinceOf(query: URLSearchParams, now: number): number | undefined {
  const seconds = Number(query.get('sinceSeconds') ?? Number.NaN);
  if (Number.isInteger(seconds)) return now - seconds * 1000;
  return parseTime(query.get('sinceTime') ?? '');
}

function numberOption(query: URLSearchParams, name: 'tailLines' | 'limitBytes'): Partial<Record<typeof name, number>> {
  const value = query.get(name);
  return value === null || value === '' || Number.isNaN(Number(value)) ? {} : { [name]: Number(value) };
}
