import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';

const key = { namespace: 'default', name: 'task' };
const pod = {
  metadata: key,
  spec: { activeDeadlineSeconds: 5, containers: [{ name: 'main', image: 'app' }] },
};

let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startCluster();
  await cluster.time.advance('5s');
});
afterEach(() => cluster.close());

it('a status write that arrives after its timeout does not revive a terminated pod', async () => {
  const delayed: Uint8Array[] = [];
  const { bus, subjects } = await cluster.connect('network');
  const subject = subjects.api('system:node:node-1');
  await bus.subscribe(subject, ({ data }) => {
    if (Buffer.from(data).includes('"phase":"Running"')) delayed.push(data);
  });
  await cluster.settle(cluster.api.create(Pod, pod));
  await cluster.waitFor(Pod, key, (current) => current?.status.phase === 'Failed');
  await cluster.time.advance('5s');
  const before = await cluster.events('registry.core.pods');
  expect(delayed).not.toEqual([]);
  for (const data of delayed.splice(0)) await cluster.settle(buffer(bus.requestMany(subject, data)));
  expect(await cluster.events('registry.core.pods')).toEqual(before);
});

it('a kubelet with a stale cache still writes the status at once', async () => {
  await cluster.settle(cluster.api.create(Pod, pod));
  await cluster.waitFor(Pod, key, (current) => current?.status.phase === 'Running');
  await cluster.chaos.inject({ kind: 'watch-lag', service: 'kubelet', delay: '20s' });
  await cluster.settle(cluster.api.patch(Pod, key, { type: 'merge', body: { metadata: { labels: { a: 'b' } } } }));
  await cluster.time.advance('5500ms');
  expect((await cluster.settle(cluster.api.get(Pod, key)))?.status.phase).toBe('Failed');
});
