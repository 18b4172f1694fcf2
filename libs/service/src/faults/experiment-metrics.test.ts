import { describe, expect, it } from '@jest/globals';
import { MetricsRegistry } from '../metrics/metrics-registry.ts';
import { OrderRefusedError } from '../order-refused-error.ts';
import { ExperimentMetrics } from './experiment-metrics.ts';

function started() {
  const time = { now: 0 };
  const registry = new MetricsRegistry();
  const metrics = new ExperimentMetrics(registry, { now: () => time.now, monotonic: () => time.now });
  const note = (experiment: string, phase: string) =>
    metrics.note({ experiment, phase, durationMs: 0, probeStates: [] });
  return { time, note, phases: () => registry.text().match(/(?<=^orrery_chaos_experiment_phase).*/gm) ?? [] };
}

describe('the metrics of experiments', () => {
  it('show a run whose runner has died as aborted', () => {
    const { time, note, phases } = started();
    note('orphan', 'Running');
    time.now = 20_000;
    expect(phases()).toEqual(['{experiment="orphan",phase="Running"} 1']);
    time.now = 20_001;
    expect(phases()).toEqual(['{experiment="orphan",phase="Aborted"} 1']);
  });

  it('keep the latest 64 experiments', () => {
    const { note, phases } = started();
    for (let index = 0; index < 100; index++) note(`e${index}`, 'Passed');
    expect([phases().length, phases()[0]]).toEqual([64, '{experiment="e36",phase="Passed"} 1']);
  });

  it('reject an unknown phase and an overlong name', () => {
    const { note, phases } = started();
    expect(() => note('one', 'Splendid')).toThrow(OrderRefusedError);
    expect(() => note('x'.repeat(254), 'Passed')).toThrow(OrderRefusedError);
    expect(phases()).toEqual([]);
  });
});
