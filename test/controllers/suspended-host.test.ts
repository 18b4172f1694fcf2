import { expect, it } from '@jest/globals';
import { Event } from '@orrery/api/objects';
import { startCluster } from '@orrery/testing';

it('after a suspension, only a node that stays silent becomes NotReady', async () => {
  const cluster = await startCluster({ nodes: 2, settings: { 'controller-manager': { leaderElect: false } } });
  try {
    await cluster.time.advance('15s');
    await cluster.chaos.inject({ kind: 'pause', service: 'controller-manager', duration: '180s' });
    await cluster.chaos.inject({ kind: 'pause', instance: 'kubelet-node-1', duration: '182s' });
    await cluster.stop('kubelet-node-2');
    await cluster.time.advance('5m');
    const { items } = await cluster.settle(cluster.api.list(Event));
    const lost = items.filter(({ reason }) => reason === 'NodeNotReady');
    expect(lost.map(({ involvedObject }) => involvedObject.name)).toEqual(['node-2']);
  } finally {
    await cluster.close();
  }
});
