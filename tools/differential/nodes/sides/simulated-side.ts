import { BusApiClient } from '@orrery/client';
import { startCluster } from '@orrery/testing';
import { comparedVersion } from '../../run/suite.ts';
import type { Scenario } from '../scenarios/scenarios.ts';
import { type Observations, runStages } from './run-stages.ts';

/** In virtual time. */
export async function runSimulated(scenarios: readonly Scenario[]): Promise<Observations> {
  const cluster = await startCluster({
    version: comparedVersion,
    patience: '1h',
    runStrict: false,
    settings: { kubelet: { runChecks: 'warn', podsOutliveRuntime: true } },
  });
  try {
    const { bus, subjects, host } = await cluster.connect('scenarios');
    const api = new BusApiClient(bus, subjects, 'system:admin', { timers: host.timers });
    const restart = async (service: string) => {
      await cluster.crash(`${service}-node-1`);
      await cluster.start(`${service}-node-1`);
    };
    return await cluster.settle(runStages(scenarios, { api, host, restart }));
  } finally {
    await cluster.close();
  }
}
