import { BusApiClient } from '@orrery/client';
import type { ControlledCluster } from './controlled-cluster.ts';

export function adminClient({ bus, subjects, host }: ControlledCluster): BusApiClient {
  return new BusApiClient(bus, subjects, 'system:admin', { timers: host.timers });
}
