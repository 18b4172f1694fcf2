import { ConfigMap } from 'orrery/api';
import { startCluster } from 'orrery/testing';
import { expect, test, vi } from 'vitest';

test('timers and Date follow the cluster', async () => {
  // Optional: a cluster also starts while the timers are fake.
  vi.useFakeTimers();
  await using cluster = await startCluster({ services: ['storage', 'apiserver'], startTime: '2030-01-01T00:00:00Z' });
  cluster.clock.drive(vi);
  const body = () => JSON.stringify({ metadata: { name: 'late' }, data: { hour: String(new Date().getUTCHours()) } });
  const headers = { 'content-type': 'application/json' };
  const create = () =>
    cluster.fetch('/api/v1/namespaces/default/configmaps', { method: 'POST', headers, body: body() });
  setTimeout(create, 3_600_000);

  const created = await cluster.waitFor(ConfigMap, { namespace: 'default', name: 'late' }, Boolean, { timeout: '61m' });
  expect(created?.data).toEqual({ hour: '1' });
}, 60_000);
