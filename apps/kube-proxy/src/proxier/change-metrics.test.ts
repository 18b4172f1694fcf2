import { describe, expect, it } from '@jest/globals';
import type { EndpointSlice } from '@orrery/api/objects';
import { MetricsRegistry } from '@orrery/service';
import { ChangeMetrics } from './change-metrics.ts';

function slice(trigger?: string): EndpointSlice {
  const annotations = trigger === undefined ? {} : { 'endpoints.kubernetes.io/last-change-trigger-time': trigger };
  return { metadata: { name: 'web', annotations }, addressType: 'IPv4' } as EndpointSlice;
}

function started() {
  const time = { now: 10_000 };
  const registry = new MetricsRegistry();
  const metrics = new ChangeMetrics(registry, { now: () => time.now, monotonic: () => time.now }, ['IPv4']);
  const timed = () =>
    registry
      .text()
      .match(/(?<=programming_duration_seconds_(sum|count)\S+ ).*/g)
      ?.map(Number);
  return { time, metrics, timed };
}

describe('network programming latency', () => {
  it('runs from a new trigger time, and otherwise from the arrival of the change', () => {
    const { time, metrics, timed } = started();
    const trigger = '1970-01-01T00:00:04Z';
    metrics.sliceChanged(undefined, slice());
    metrics.sliceChanged(slice(), slice(trigger));
    metrics.sliceChanged(slice(trigger), slice(trigger));
    metrics.sliceChanged(slice(), slice('yesterday'));
    time.now += 1_000;
    metrics.taken()('IPv4');
    expect(timed()).toEqual([7 + 1 + 1, 3]);
  });

  it('includes failed writes, and leaves a change that came during a write to the next one', () => {
    const { time, metrics, timed } = started();
    metrics.sliceChanged(slice(), slice());
    metrics.taken();
    time.now += 2_000;
    const written = metrics.taken();
    metrics.sliceChanged(slice(), slice());
    written('IPv4');
    expect(timed()).toEqual([2, 1]);
  });
});
