import { expect, it } from '@jest/globals';
import { Node, Pod } from '@orrery/api';
import { startCluster } from '@orrery/testing';

it('runs pods on more simulated nodes than a /16 has ranges', async () => {
  const nodes = 260;
  const cluster = await startCluster({ nodes });
  try {
    const all = await cluster.waitForAll(Node, (found) => found.filter(({ spec }) => spec.podCIDR).length === nodes);
    expect(new Set(all.map(({ spec }) => spec.podCIDR)).size).toBe(nodes);
    const nodeName = all.find(({ spec }) => spec.podCIDR === '10.129.3.0/24')?.metadata.name ?? '';
    const key = { namespace: 'default', name: 'web' };
    await cluster.api.create(Pod, {
      metadata: key,
      spec: { nodeName, containers: [{ name: 'web', image: 'hello:1' }] },
    });
    const pod = await cluster.waitFor(Pod, key, (seen) => seen?.status.phase === 'Running');
    expect(pod?.status.podIP).toBe('10.129.3.2');
  } finally {
    await cluster.close();
  }
}, 240_000);
