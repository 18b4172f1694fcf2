import { expect, it } from '@jest/globals';
import { ConfigMap, Namespace } from '@orrery/api';
import { startCluster } from '@orrery/testing';

const crowd = { namespace: '', name: 'crowd' };

it('a namespace of several pages is emptied behind objects that finalizers hold, and goes when these are free', async () => {
  const cluster = await startCluster({ services: ['storage', 'apiserver', 'controller-manager'] });
  const { api } = cluster;
  const names = Array.from({ length: 230 }, (_, index) => `object-${String(index).padStart(3, '0')}`);
  const held = names.slice(0, 120);
  await cluster.settle(api.create(Namespace, { metadata: { name: crowd.name }, spec: {} }));
  for (const name of names) {
    const finalizers = held.includes(name) ? ['example.com/hold'] : [];
    await cluster.settle(api.create(ConfigMap, { metadata: { namespace: crowd.name, name, finalizers } }));
  }
  await cluster.settle(api.delete(Namespace, crowd));
  const waiting = await cluster.waitFor(Namespace, crowd, (found) =>
    Boolean(found?.status.conditions?.some(({ message }) => message?.includes('has finalizers remaining'))),
  );
  expect(waiting?.status.conditions?.map(({ message }) => message)).toContain(
    'Some resources are remaining: configmaps. has 120 resource instances',
  );

  for (const name of held) {
    const body = { metadata: { finalizers: null } };
    await cluster.settle(api.patch(ConfigMap, { namespace: crowd.name, name }, { type: 'merge', body }));
  }
  await cluster.waitFor(Namespace, crowd, (found) => found === undefined);
  await cluster.close();
});
