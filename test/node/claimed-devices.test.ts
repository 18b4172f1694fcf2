import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { Pod, ResourceClaim } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { GpuDriver } from './dra-driver.fixture.ts';
import { NodePods, startNode } from './node-pods.fixture.ts';

const key = { namespace: 'default', name: 'gpu' };
let cluster: TestCluster;
let pods: NodePods;
let driver: GpuDriver;
beforeEach(async () => {
  cluster = await startNode();
  pods = new NodePods(cluster);
  driver = new GpuDriver();
  await driver.install(cluster);
});
afterEach(() => cluster.close());

/** Resolves with the claim's uid. */
async function createClaimAndPod(): Promise<string> {
  const spec = { devices: { requests: [{ name: 'one', exactly: { deviceClassName: 'gpu' } }] } };
  const claim = await cluster.settle(cluster.api.create(ResourceClaim, { metadata: key, spec }));
  const resourceClaims = [{ name: 'mine', resourceClaimName: 'gpu' }];
  await pods.create('gpu', { resources: { claims: [{ name: 'mine' }] } }, { nodeName: undefined, resourceClaims });
  return claim.metadata.uid;
}

const running = () => cluster.waitFor(Pod, key, (pod) => pod?.status.phase === 'Running');

it('starts a pod with a new claim only after the deleted claim of the same name is unprepared', async () => {
  const old = await createClaimAndPod();
  await running();
  driver.errors.unprepare = 'busy';
  await pods.deleteAll();
  await cluster.settle(cluster.api.delete(ResourceClaim, key));
  await cluster.waitFor(ResourceClaim, key, (claim) => claim === undefined);

  const replacement = await createClaimAndPod();
  expect((await pods.statusAfter('5s', 'gpu')).phase).toBe('Pending');
  expect(await pods.events('gpu')).toContainEqual(
    expect.stringMatching(/FailedPrepareDynamicResources .*old ResourceClaim with same name gpu and different UID/),
  );
  expect([...driver.prepared]).toEqual([old]);

  driver.errors.unprepare = '';
  await running();
  expect([...driver.prepared]).toEqual([replacement]);
});

it("shows a device's health in the pod's status until the report times out or the stream ends", async () => {
  const statusAfter = async (time: string) =>
    (await pods.statusAfter(time, 'gpu')).containerStatuses?.[0]?.allocatedResourcesStatus;
  const shown = (health: string, message?: string) => [
    { name: 'claim:mine', resources: [{ resourceID: 'gpu.example.com/node-1/gpu', health, message }] },
  ];
  await createClaimAndPod();
  await running();
  expect(await statusAfter('1s')).toEqual(shown('Unknown'));

  driver.report({ health: 'HEALTHY' });
  expect(await statusAfter('29s')).toEqual(shown('Healthy'));
  expect(await statusAfter('2s')).toEqual(shown('Unknown'));

  driver.report({ health: 'UNHEALTHY', message: 'é'.repeat(600), healthCheckTimeoutSeconds: 3600n });
  expect(await statusAfter('40s')).toEqual(shown('Unhealthy', `${'é'.repeat(510)}...`));
  driver.breakHealthStream();
  expect(await statusAfter('6s')).toEqual(shown('Unknown'));
  driver.report({ health: 'HEALTHY' });
  expect(await statusAfter('1s')).toEqual(shown('Healthy'));
});
