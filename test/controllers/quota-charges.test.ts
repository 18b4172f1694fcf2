import { expect, it } from '@jest/globals';
import { ClusterRole, ConfigMap, ResourceQuota, Secret } from '@orrery/api';
import { startCluster } from '@orrery/testing';
import { closingAfterEach } from '../support/closing-after-each.ts';

const closing = closingAfterEach();

it('a charge whose object is not stored yet outlasts the deletion of what the quota does not count', async () => {
  const cluster = await closing(startCluster({ nodes: 0, skipIdle: true }));
  const { api } = cluster;
  const key = { namespace: 'default', name: 'a' };
  await api.create(ResourceQuota, { metadata: key, spec: { hard: { secrets: '5' } } });
  for (const type of [ConfigMap, Secret]) await api.create(type, { metadata: key });
  await api.create(ClusterRole, { metadata: { name: 'a' } });
  await cluster.settle();
  const body = { status: { used: { secrets: '2' } } };
  await api.patch(ResourceQuota, key, { type: 'merge', body }, { subresource: 'status' });
  const usedAfter = async (deletion: Promise<unknown>) => {
    await deletion;
    await cluster.settle();
    return (await api.get(ResourceQuota, key))?.status.used?.secrets;
  };
  expect(await usedAfter(api.delete(ClusterRole, { namespace: '', name: 'a' }))).toBe('2');
  expect(await usedAfter(api.delete(ConfigMap, key))).toBe('2');
  expect(await usedAfter(api.delete(Secret, key))).toBe('0');
});
