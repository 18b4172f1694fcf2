import { serviceMatcher } from '../target-labels.ts';

/** A Grafana dashboard, without layout and defaults. */
export interface Board {
  /** Of its file, and the end of its UID. */
  readonly name: string;
  readonly title: string;
  /** Panels by the title of their row. */
  readonly rows: Readonly<Record<string, readonly Panel[]>>;
}

export interface Panel {
  readonly title: string;
  /** Default `timeseries`. */
  readonly type?: 'stat';
  /** Grafana's ID of a unit. Default `short`. */
  readonly unit?: 's' | 'bytes' | 'Bps' | 'ops' | 'percentunit';
  /** It is empty in a cluster that lacks this. */
  readonly needs?: 'NATS' | 'several storage members' | 'an experiment with a fault';
  /** PromQL by legend. */
  readonly queries: Readonly<Record<string, string>>;
}

/** A selector for the series of one service, or of all, in the chosen cluster. */
export function of(service: string | undefined, ...matchers: string[]): string {
  return `{${['cluster="$cluster"', serviceMatcher(service), ...matchers].join(', ')}}`;
}

/** Per second, summed by the labels `by`. */
export function rate(series: string, by: string): string {
  return `sum by (${by}) (rate(${series}[$__rate_interval]))`;
}

export function quantile(rank: number, buckets: string, by?: string): string {
  return `histogram_quantile(${rank}, ${rate(buckets, by === undefined ? 'le' : `${by}, le`)})`;
}

/** The queries for the median and the p99 of a histogram. */
export function percentiles(buckets: string): Panel['queries'] {
  return { p50: quantile(0.5, buckets), p99: quantile(0.99, buckets) };
}
