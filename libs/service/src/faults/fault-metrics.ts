import type { MetricsRegistry } from '../metrics/metrics-registry.ts';
import type { ActiveFaults } from './active-faults.ts';

const shown = [
  ['gauge', 'orrery_chaos_faults_active', 'Injected faults that are active in this instance.', 'active'],
  ['counter', 'orrery_chaos_faults_total', 'Faults injected into this instance.', 'begun'],
  ['counter', 'orrery_chaos_fault_strikes_total', 'Messages, requests and writes that faults affected.', 'strikes'],
] as const;

/** `count-writes` is left out: it belongs to a probe, and harms nothing. */
export function registerFaultMetrics(registry: MetricsRegistry, faults: ActiveFaults): void {
  const tallies = () => faults.tallies().filter(({ kind }) => kind !== 'count-writes');
  for (const [type, name, help, field] of shown) {
    registry.computed(type, { name, help, labels: ['kind'] }, () =>
      tallies().map((tally) => [[tally.kind], tally[field]]),
    );
  }
}
