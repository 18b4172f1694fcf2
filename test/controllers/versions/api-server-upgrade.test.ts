import { afterEach, expect, it } from '@jest/globals';
import { type DeviceClass, Pod, ResourceClaim, resourceType, ServiceAccount } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { claimDevice, named, publishDevice } from './devices.fixture.ts';
import { restartWith } from './restart-with.ts';

let cluster: TestCluster;
afterEach(() => cluster.close());

it('running components start to use a kind that becomes served', async () => {
  cluster = await startCluster({ version: '1.33' });
  await cluster.waitFor(ServiceAccount, named('default'), (found) => found !== undefined);
  await cluster.time.advance('10s');
  await expect(cluster.settle(cluster.api.list(ResourceClaim))).rejects.toThrow('could not find');

  await restartWith(cluster, 'apiserver-1', { kubernetesVersion: '1.34' });
  await publishDevice(cluster);
  await claimDevice(cluster, 'a');
  await cluster.time.advance('1m');

  await cluster.waitFor(ResourceClaim, named('a'), (claim) => claim?.status.allocation !== undefined);
  await cluster.waitFor(Pod, named('a'), (pod) => pod?.status.phase === 'Running');
  await cluster.settle(cluster.api.delete(Pod, named('a'), { gracePeriodSeconds: 0 }));
  await cluster.waitForAll(ResourceClaim, (all) => all.length === 0);
});

it('a field manager keeps its fields when its API version is no longer served', async () => {
  cluster = await startCluster({
    version: '1.33',
    services: ['storage', 'apiserver'],
    featureGates: { DynamicResourceAllocation: true },
    settings: { apiserver: { runtimeConfig: ['resource.k8s.io/v1beta1=true'] } },
  });
  const apply = (version: string, fieldManager: string, labels: Record<string, string>) => {
    const type = resourceType<DeviceClass>('resource.k8s.io', version, 'deviceclasses');
    const body = { apiVersion: `resource.k8s.io/${version}`, kind: 'DeviceClass', metadata: { name: 'gpu', labels } };
    return cluster.settle(
      cluster.api.patch(type, { namespace: '', name: 'gpu' }, { type: 'apply', body }, { fieldManager }),
    );
  };
  await apply('v1beta1', 'first', { a: '1', b: '1' });

  await restartWith(cluster, 'apiserver-1', { kubernetesVersion: '1.34', runtimeConfig: [] });

  await expect(apply('v1beta1', 'first', {})).rejects.toThrow('could not find');
  await apply('v1', 'second', { c: '1' });
  await expect(apply('v1', 'second', { a: '2' })).rejects.toThrow('conflict with "first"');
  expect((await apply('v1', 'first', { a: '1' })).metadata.labels).toEqual({ a: '1', c: '1' });
});
