import { afterEach, expect, it } from '@jest/globals';
import { DeviceTaintRule, Pod } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { claimDevice, driver, named, publishDevice } from './devices.fixture.ts';

let cluster: TestCluster;
afterEach(() => cluster.close());

function taint(name: string, effect: string, deviceSelector?: object) {
  const spec = { deviceSelector, taint: { key: 'broken', effect } };
  return cluster.apply({ apiVersion: 'resource.k8s.io/v1', kind: 'DeviceTaintRule', metadata: { name }, spec });
}

async function messageWith(reason: string) {
  const rule = await cluster.waitFor(
    DeviceTaintRule,
    { namespace: '', name: 'rule' },
    (found) => found?.status.conditions?.[0]?.reason === reason,
  );
  return rule?.status.conditions?.[0]?.message;
}

it.each([
  ['1.37', { driver, device: 'gpu-0' }],
  ['1.38', { all: true }],
])('on %s a rule for %j blocks scheduling, previews and evicts', async (version, selector) => {
  cluster = await startCluster({ version, patience: '50s' });
  await publishDevice(cluster);
  await taint('no-selector', 'NoSchedule');
  await taint('other-pool', 'NoSchedule', { driver, pool: 'node-2' });
  await taint('rule', 'NoSchedule', selector);
  await claimDevice(cluster, 'a', [{ key: 'broken', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 40 }]);
  await cluster.waitFor(Pod, named('a'), (pod) => /cannot allocate/.test(pod?.status.conditions?.[0]?.message ?? ''));

  await taint('rule', 'None', selector);
  await cluster.waitFor(Pod, named('a'), (pod) => pod?.status.phase === 'Running');
  expect(await messageWith('NoEffect')).toContain('1 allocated device selected. 1 pod would be evicted');

  await taint('rule', 'NoExecute', selector);
  await cluster.time.advance('10s');
  expect(await messageWith('PodsPendingEviction')).toBe('1 pod needs to be evicted in 1 namespace.');
  expect(await messageWith('Completed')).toBe('1 pod evicted since starting the controller.');
  await cluster.waitFor(Pod, named('a'), (pod) => pod === undefined);
  expect(cluster.log.lines.filter(({ level }) => level === 'warn' || level === 'error')).toEqual([]);
});
