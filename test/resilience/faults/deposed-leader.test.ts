import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { Lease, Pod } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';

let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startCluster();
  await cluster.time.advance('5s');
});
afterEach(() => cluster.close());

const leads = (unit: string) => /^leader_election_master_status\S* 1$/m.test(cluster.metrics(unit));

it('a leader whose requests hang stops before its Lease expires', async () => {
  const service = 'controller-manager';
  expect(leads(`${service}-1`)).toBe(true);
  // After a failed renewal comes a GET, which the client retries.
  await cluster.chaos.inject({ kind: 'api-conflict', service, resource: 'leases', duration: '3s' });
  await cluster.time.advance('2500ms');
  await cluster.chaos.inject({ kind: 'cut', service, duration: '1m' });
  await cluster.time.advance('10s');
  expect(leads(`${service}-1`)).toBe(false);
});

it('a deposed scheduler does not report the timeout of its last binding', async () => {
  const key = { namespace: 'default', name: 'late' };
  await cluster.chaos.inject({ kind: 'api-error', service: 'scheduler', resource: 'leases', duration: '1m' });
  await cluster.time.advance('5s');
  await cluster.chaos.inject({ kind: 'lose', rate: 1, service: 'scheduler', direction: 'out', duration: '2s' });
  await cluster.settle(
    cluster.api.create(Pod, { metadata: key, spec: { containers: [{ name: 'main', image: 'app' }] } }),
  );
  await cluster.time.advance('20s');
  const pod = await cluster.settle(cluster.api.get(Pod, key));
  expect(pod?.status.phase).toBe('Pending');
  expect(pod?.status.conditions).toBeUndefined();
});

it('a scheduler that was frozen until another one took its Lease binds nothing when it thaws', async () => {
  const key = { namespace: 'default', name: 'late' };
  await cluster.chaos.inject({ kind: 'freeze', service: 'scheduler', duration: '20s' });
  await cluster.api.create(Pod, { metadata: key, spec: { containers: [{ name: 'main', image: 'app' }] } });
  await cluster.time.advance('16s');
  const body = { spec: { holderIdentity: 'successor' } };
  await cluster.api.patch(Lease, { namespace: 'kube-system', name: 'kube-scheduler' }, { type: 'merge', body });
  await cluster.time.advance('10s');
  expect((await cluster.api.get(Pod, key))?.spec.nodeName).toBeUndefined();

  // The successor renews nothing.
  await cluster.waitFor(Pod, key, (pod) => pod?.status.phase === 'Running');
});
