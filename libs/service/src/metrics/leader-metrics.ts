import type { MetricsRegistry } from './metrics-registry.ts';

/** Shows whether this instance holds the Lease `name`, as upstream does. */
export function registerLeaderMetrics(registry: MetricsRegistry, name: string, isLeader: () => boolean): void {
  registry.computed(
    'gauge',
    {
      name: 'leader_election_master_status',
      help: 'Gauge of if the reporting system is master of the relevant lease, 0 indicates backup, 1 indicates master.',
      labels: ['name'],
    },
    () => [[[name], isLeader() ? 1 : 0]],
  );
}
