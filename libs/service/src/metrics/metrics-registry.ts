import { shareIdentity } from '@orrery/runtime';

/** Label values in the order of the metric's label names. */
export type LabelValues = readonly string[];

export interface MetricOptions {
  readonly name: string;
  readonly help: string;
  readonly labels?: readonly string[];
}

/** Label sets of one metric that are kept; further ones are counted nowhere, so that no client can fill the memory with labels. */
export const seriesMax = 20_000;

/** Up to so many label sets are found faster, and kept smaller, without an index. */
const scannedMax = 16;

interface Metric {
  readonly options: MetricOptions;
  readonly type: 'counter' | 'gauge' | 'histogram';
  lines(): Iterable<string>;
}

/** All metrics of a server, in the Prometheus text format. One that is asked for again goes on counting. */
export class MetricsRegistry {
  private readonly metrics = new Map<string, Metric>();
  private deferred: (() => void)[] = [];

  counter(options: MetricOptions): Series<Value> {
    return this.known(options, () => new Series(options, 'counter', newValue));
  }

  gauge(options: MetricOptions): Series<Value> {
    return this.known(options, () => new Series(options, 'gauge', newValue));
  }

  /** `buckets`: upper bounds, rising, in the metric's unit. */
  histogram(options: MetricOptions & { readonly buckets: readonly number[] }): Series<Histogram> {
    return this.known(options, () => new Series(options, 'histogram', () => new Histogram(options.buckets)));
  }

  /** A metric whose values are read when somebody asks for them; `at`, in milliseconds, is for values that are not of now. Replaces one of that name. */
  computed(
    type: 'counter' | 'gauge',
    options: MetricOptions,
    read: () => Iterable<readonly [labels: LabelValues, value: number, at?: number]>,
  ): void {
    this.metrics.set(options.name, {
      options,
      type,
      *lines() {
        for (const [labels, value, at] of read()) {
          const time = at === undefined ? '' : ` ${Math.round(at)}`;
          yield `${seriesName(options, labels)} ${numberText(value)}${time}`;
        }
      },
    });
  }

  /** Calls `register` before the first scrape. For `computed` metrics: most simulated nodes are never scraped. */
  defer(register: () => void): void {
    this.deferred.push(register);
  }

  text(): string {
    for (const register of this.deferred.splice(0)) register();
    const lines: string[] = [];
    for (const metric of this.metrics.values()) {
      const { name, help } = metric.options;
      lines.push(`# HELP ${name} ${escaped(help)}`, `# TYPE ${name} ${metric.type}`);
      for (const line of metric.lines()) lines.push(line);
    }
    return `${lines.join('\n')}\n`;
  }

  private known<S extends Series<Value> | Series<Histogram>>({ name }: MetricOptions, make: () => S): S {
    const known = this.metrics.get(name);
    if (known instanceof Series) return known as S;
    const made = make();
    this.metrics.set(name, made);
    return made;
  }
}

/** One metric with a value for each set of labels. */
export class Series<V extends { lines(options: MetricOptions, labels: LabelValues): Iterable<string> }>
  implements Metric
{
  /** In the order of their first use. */
  private entries: Entry<V>[] = [];
  /** Finds `entries` label by label, once there are many: joining and hashing the labels would cost more than the counting. */
  private index: Branch<V> | undefined;

  constructor(
    readonly options: MetricOptions,
    readonly type: Metric['type'],
    private readonly make: () => V,
  ) {}

  /** The value for these labels; the same again for the same labels. */
  of(...labels: string[]): V {
    return (this.find(labels) ?? this.add(labels)).value;
  }

  /** The value for these labels is shown no more. */
  forget(...labels: string[]): void {
    const entry = this.find(labels);
    if (entry === undefined) return;
    this.entries = this.entries.filter((other) => other !== entry);
    this.index = undefined;
  }

  *lines(): Iterable<string> {
    for (const { labels, value } of this.entries) yield* value.lines(this.options, labels);
  }

  private find(labels: LabelValues): Entry<V> | undefined {
    if (this.entries.length <= scannedMax) {
      for (const entry of this.entries) if (areSame(entry.labels, labels)) return entry;
      return undefined;
    }
    this.index ??= this.entries.reduce(indexed<V>, branch<V>());
    let at: Branch<V> | undefined = this.index;
    for (let depth = 0; at !== undefined && depth < labels.length; depth++) at = at.next?.get(labels[depth] as string);
    return at?.entry;
  }

  private add(labels: LabelValues): Entry<V> {
    const entry = { labels, value: this.make() };
    if (this.entries.length >= seriesMax) return entry;
    // `push` would reserve room for sixteen more.
    if (this.entries.length <= scannedMax) this.entries = this.entries.concat(entry);
    else this.entries.push(entry);
    if (this.index) indexed(this.index, entry);
    return entry;
  }
}

interface Entry<V> {
  readonly labels: LabelValues;
  readonly value: V;
}

interface Branch<V> {
  entry: Entry<V> | undefined;
  next: Map<string, Branch<V>> | undefined;
}

function branch<V>(): Branch<V> {
  return { entry: undefined, next: undefined };
}

function indexed<V>(root: Branch<V>, entry: Entry<V>): Branch<V> {
  let at = root;
  for (const label of entry.labels) {
    at.next ??= new Map();
    at = at.next.getOrInsertComputed(label, branch);
  }
  at.entry = entry;
  return root;
}

function areSame(a: LabelValues, b: LabelValues): boolean {
  for (let at = 0; at < a.length; at++) if (a[at] !== b[at]) return false;
  return a.length === b.length;
}

function newValue(): Value {
  return new Value();
}

/** What a metric is asked for once and then kept: a series that nobody has counted in is not shown. */
export function onFirstUse<V>(make: () => V): () => V {
  let made: V | undefined;
  return () => {
    made ??= make();
    return made;
  };
}

/** A counter or a gauge. */
export class Value {
  private current = 0;

  add(by = 1): void {
    this.current += by;
  }

  set(value: number): void {
    this.current = value;
  }

  get value(): number {
    return this.current;
  }

  *lines(options: MetricOptions, labels: LabelValues): Iterable<string> {
    yield `${seriesName(options, labels)} ${numberText(this.current)}`;
  }
}

/** Counts values by the first bucket that holds them. */
export class Histogram {
  private readonly counts: number[];
  private sum = 0;
  private count = 0;

  constructor(private readonly buckets: readonly number[]) {
    this.counts = buckets.map(() => 0);
  }

  observe(value: number, times = 1): void {
    this.sum += value * times;
    this.count += times;
    const { buckets, counts } = this;
    let bucket = 0;
    while (bucket < buckets.length && !(value <= (buckets[bucket] as number))) bucket += 1;
    if (bucket < buckets.length) counts[bucket] = (counts[bucket] as number) + times;
  }

  *lines({ name, labels: names = [] }: MetricOptions, labels: LabelValues): Iterable<string> {
    const bucket = { name: `${name}_bucket`, help: '', labels: [...names, 'le'] };
    let below = 0;
    for (const [index, bound] of this.buckets.entries()) {
      below += this.counts[index] ?? 0;
      yield `${seriesName(bucket, [...labels, numberText(bound)])} ${below}`;
    }
    yield `${seriesName(bucket, [...labels, '+Inf'])} ${this.count}`;
    yield `${seriesName({ name: `${name}_sum`, help: '', labels: names }, labels)} ${numberText(this.sum)}`;
    yield `${seriesName({ name: `${name}_count`, help: '', labels: names }, labels)} ${this.count}`;
  }
}

function seriesName({ name, labels = [] }: MetricOptions, values: LabelValues): string {
  if (labels.length === 0) return name;
  const pairs = labels.map((label, index) => `${label}="${escaped(values[index] ?? '').replaceAll('"', '\\"')}"`);
  return `${name}{${pairs.join(',')}}`;
}

function escaped(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');
}

function numberText(value: number): string {
  if (Number.isFinite(value)) return String(value);
  if (Number.isNaN(value)) return 'NaN';
  return value > 0 ? '+Inf' : '-Inf';
}

shareIdentity({ MetricsRegistry });
