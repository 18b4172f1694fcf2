import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { Lease } from '@orrery/api';
import { formatMicroTime } from '@orrery/runtime';
import { startCluster, type TestCluster } from '@orrery/testing';

const hour = 3_600_000;
let cluster: TestCluster;

beforeEach(async () => {
  cluster = await startCluster({ nodes: 0, services: ['storage', 'apiserver'] });
});
afterEach(() => cluster.close());

it.each([-hour, hour])('judges a leader whose clock is off by %d ms by the renewals of its Lease', async (skew) => {
  const metadata = { namespace: 'kube-system', name: 'kube-scheduler' };
  const spec = () => ({
    holderIdentity: 'scheduler-2',
    leaseDurationSeconds: 15,
    renewTime: formatMicroTime(cluster.time.now() + skew),
  });
  const healthAfter = async (duration: string) => {
    await cluster.time.advance(duration);
    const { text } = await cluster.raw.request('GET', '/api/v1/componentstatuses/scheduler');
    return JSON.parse(text).conditions[0].status;
  };

  const lease = await cluster.api.create(Lease, { metadata, spec: spec() });
  expect([await healthAfter('10s'), await healthAfter('10s')]).toEqual(['True', 'False']);
  await cluster.api.update(Lease, { ...lease, spec: spec() });
  expect(await healthAfter('10s')).toBe('True');
});
