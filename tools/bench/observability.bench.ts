import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { rolloutCosts } from './cluster/rollout-cost.ts';
import type { Benchmark } from './report/figure.ts';

/** `ORRERY_OBSERVABILITY_SCALE=0.05` tries the benchmark in seconds. */
const rounds = Math.ceil(60 * Number(process.env.ORRERY_OBSERVABILITY_SCALE ?? 1));

export const observabilityCost: Benchmark = {
  name: 'observability-cost',
  about: 'rollouts with and without unsampled tracing',
  async run() {
    let exports = 0;
    await using receiver = createServer((request, response) => {
      exports += 1;
      request.resume().on('end', () => response.end());
    });
    await once(receiver.listen(0, '127.0.0.1'), 'listening');
    const endpoint = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`;
    // Not 0, so that the API server decides about each user's write.
    const tracing = { endpoint, samplingRatePerMillion: 1 };
    const { unsampled, control } = await rolloutCosts(
      {},
      { unsampled: { otlpEndpoint: endpoint, settings: { apiserver: { tracing } } }, control: {} },
      rounds,
    );
    if (exports > 0) throw new Error('a rollout was sampled');
    return [
      {
        name: 'tracing: throughput cost when unsampled',
        value: unsampled.percent,
        unit: '%',
        note: `${unsampled.note}; a second cluster without tracing differs by ${control.percent.toFixed(1)}%`,
      },
    ];
  },
};
