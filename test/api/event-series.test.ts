import { expect, it } from '@jest/globals';
import { Event } from '@orrery/api/objects';
import { startCluster } from '@orrery/testing';

it('applies a patch of an Event whose creation still waits for its lease, as client-go sends it for a series', async () => {
  // The delay is on the bus, which etcd does not use.
  const cluster = await startCluster({ nodes: 0, storage: 'orrery', services: ['storage', 'apiserver'] });
  await cluster.chaos.inject({
    kind: 'delay',
    service: 'apiserver',
    peer: 'storage',
    direction: 'out',
    delay: '100ms',
  });
  const key = { namespace: 'default', name: 'repeated' };
  const involvedObject = { namespace: 'default', kind: 'Pod', name: 'web' };

  const created = cluster.api.create(Event, { metadata: key, involvedObject, count: 1 });
  await cluster.time.advance('10ms');
  const patched = cluster.api.patch(Event, key, { type: 'merge', body: { count: 2 } });

  expect(await cluster.settle(Promise.all([created, patched]))).toMatchObject([{ count: 1 }, { count: 2 }]);
  await cluster.close();
});
