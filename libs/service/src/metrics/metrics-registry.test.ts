import { describe, expect, it } from '@jest/globals';
import { MetricsRegistry, seriesMax } from './metrics-registry.ts';

describe('metrics', () => {
  it('are written in the Prometheus text format', () => {
    const registry = new MetricsRegistry();
    const requests = registry.counter({ name: 'requests_total', help: 'All\nof them', labels: ['verb', 'path'] });
    requests.of('GET', '/a"b\\').add();
    requests.of('GET', '/a"b\\').add(2);
    registry.gauge({ name: 'load', help: 'Now' }).of().set(0.5);
    const latency = registry.histogram({ name: 'latency_seconds', help: 'Time', labels: ['verb'], buckets: [0.1, 1] });
    for (const seconds of [0.05, 0.5, 5]) latency.of('GET').observe(seconds);
    registry.computed('gauge', { name: 'size', help: 'Read late', labels: ['of'] }, () => [[['a'], Number.NaN]]);
    expect(registry.text()).toBe(`# HELP requests_total All\\nof them
# TYPE requests_total counter
requests_total{verb="GET",path="/a\\"b\\\\"} 3
# HELP load Now
# TYPE load gauge
load 0.5
# HELP latency_seconds Time
# TYPE latency_seconds histogram
latency_seconds_bucket{verb="GET",le="0.1"} 1
latency_seconds_bucket{verb="GET",le="1"} 2
latency_seconds_bucket{verb="GET",le="+Inf"} 3
latency_seconds_sum{verb="GET"} 5.55
latency_seconds_count{verb="GET"} 3
# HELP size Read late
# TYPE size gauge
size{of="a"} NaN
`);
  });

  it('may be of an earlier time, and be forgotten', () => {
    const registry = new MetricsRegistry();
    registry.computed('gauge', { name: 'used', help: '' }, () => [[[], 5, 1_700_000_000_000]]);
    const probes = registry.counter({ name: 'probes', help: '', labels: ['pod', 'result'] });
    for (const pod of ['a', 'b']) probes.of(pod, 'failed').add();
    probes.forget('a', 'failed');
    const values = registry
      .text()
      .split('\n')
      .filter((line) => line !== '' && !line.startsWith('#'));
    expect(values).toEqual(['used 5 1700000000000', 'probes{pod="b",result="failed"} 1']);
  });

  it('go on counting where somebody asks for them again', () => {
    const registry = new MetricsRegistry();
    for (const _ of [1, 2]) registry.counter({ name: 'starts', help: '' }).of().add();
    expect(registry.text()).toBe('# HELP starts \n# TYPE starts counter\nstarts 2\n');
  });

  it('keep a bounded number of label sets', () => {
    const registry = new MetricsRegistry();
    const counter = registry.counter({ name: 'a', help: '', labels: ['x'] });
    for (let index = 0; index < 30_000; index += 1) counter.of(String(index)).add();
    expect(registry.text().split('\n').length).toBeLessThan(20_010);
  });
});

it('prints a histogram that has as many series as it may', () => {
  const registry = new MetricsRegistry();
  const buckets = Array.from({ length: 12 }, (_, bound) => bound);
  const histogram = registry.histogram({ name: 'wide', help: '', labels: ['id'], buckets });
  for (let id = 0; id < seriesMax; id++) histogram.of(String(id)).observe(1);
  expect(registry.text().endsWith(`wide_count{id="${seriesMax - 1}"} 1\n`)).toBe(true);
});
