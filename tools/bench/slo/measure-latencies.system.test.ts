import { expect, it } from '@jest/globals';
import { readKubeconfig } from '@orrery/client';
import { startCluster } from '@orrery/testing';
import { measureLatencies } from './measure-latencies.ts';

it('times each write of the load, each pod, and the reads meanwhile', async () => {
  await using cluster = await startCluster({ time: 'real', https: true });
  const access = readKubeconfig(cluster.kubeconfig as string);
  const { namespaces, definitions } = await measureLatencies(access, { namespaces: 3, definitions: 4 });

  expect([namespaces.write, namespaces.podStart, definitions.write].map(({ length }) => length)).toEqual([
    3 * 14,
    3,
    4,
  ]);
  for (const samples of [namespaces.read, namespaces.list, definitions.read, definitions.list])
    expect(samples.length).toBeGreaterThan(0);
});
