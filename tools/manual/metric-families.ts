import { type MetricOptions, MetricsRegistry } from '@orrery/service';

export interface MetricFamily extends MetricOptions {
  readonly type: 'counter' | 'gauge' | 'histogram';
}

/**
 * The families of every registry that `scrape` renders. The text itself has no label names for a family without samples,
 * and some registries live only for one scrape, so this observes `text()` for the duration of the call.
 */
export async function familiesOf(scrape: () => unknown): Promise<MetricFamily[]> {
  const { text } = MetricsRegistry.prototype;
  const rendered = new Set<MetricsRegistry>();
  MetricsRegistry.prototype.text = function (this: MetricsRegistry) {
    rendered.add(this);
    return text.call(this);
  };
  try {
    await scrape();
  } finally {
    MetricsRegistry.prototype.text = text;
  }
  return [...rendered].flatMap(familiesIn);
}

export function familiesIn(registry: MetricsRegistry): MetricFamily[] {
  // biome-ignore lint/complexity/useLiteralKeys: the member is private, so that listing families is no public API.
  return [...registry['metrics'].values()].map(({ type, options }) => ({ ...options, type }));
}
