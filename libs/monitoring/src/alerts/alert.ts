import { serviceLabel, serviceMatcher } from '../target-labels.ts';

type Labels = Readonly<Record<string, string>>;

/** An alert rule with the cases of its unit test. */
export interface Alert {
  readonly name: string;
  readonly expr: string;
  readonly for: `${number}${'s' | 'm'}`;
  readonly severity: 'critical' | 'warning';
  /** May hold `{{ $labels.NAME }}`. */
  readonly summary: string;
  /** What to check first. */
  readonly description: string;
  readonly examples: readonly ExampleSeries[];
  /** Those of the one alert that the examples fire, without `cluster` and `severity`. */
  readonly firesWith: Labels;
}

/** A series in promtool's notation, one sample a minute for 20 minutes. */
export interface ExampleSeries {
  readonly metric: string;
  readonly labels: Labels;
  /** With these values the alert fires at the end. */
  readonly bad: string;
  /** With these it does not. */
  readonly good: string;
}

/** A selector for the series of one service, or of all. */
export function of(service: string | undefined, ...matchers: string[]): string {
  return `{${[serviceMatcher(service), ...matchers].join(', ')}}`;
}

/** The target labels of an instance, for examples. */
export function instanceOf(service: string, more: Labels = {}, index = 1): Labels {
  return { [serviceLabel]: service, instance: `${service}-${index}`, ...more };
}

export function example(metric: string, labels: Labels, bad: string, good = bad): ExampleSeries {
  return { metric, labels, bad, good };
}

export function constant(value: number): string {
  return `${value}+0x20`;
}

export function rising(perMinute: number): string {
  return `0+${perMinute}x20`;
}

/** A histogram whose observations are all above `bound` in the bad case, and below it in the good one. */
export function slowerThan(metric: string, labels: Labels, bound: number): ExampleSeries[] {
  return [
    example(`${metric}_bucket`, { ...labels, le: String(bound) }, constant(0), rising(60)),
    example(`${metric}_bucket`, { ...labels, le: String(bound * 2) }, rising(60)),
    example(`${metric}_bucket`, { ...labels, le: '+Inf' }, rising(60)),
  ];
}
