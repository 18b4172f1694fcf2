import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { Node, Pod, ResourceClaim, ResourceSlice } from '@orrery/api/objects';
import { clusterLayout } from '@orrery/cluster';
import type { TestCluster } from '@orrery/testing';
import { DonglePlugin, dongle } from './device-plugin.fixture.ts';
import { GpuDriver } from './dra-driver.fixture.ts';
import { NodePods, nodeKey, startNode } from './node-pods.fixture.ts';

const folder = clusterLayout('/orrery').node('node-1').pods;
let cluster: TestCluster;
let pods: NodePods;
beforeEach(async () => {
  cluster = await startNode();
  pods = new NodePods(cluster);
});
afterEach(() => cluster.close());

it("gives each of a plugin's devices to one pod, across restarts, and tells their health", async () => {
  const plugin = new DonglePlugin(cluster.pluginSockets('node-1'), folder);
  const counted = (capacity: string, allocatable: string) =>
    cluster.waitFor(
      Node,
      nodeKey,
      (node) => node?.status.capacity?.[dongle] === capacity && node.status.allocatable?.[dongle] === allocatable,
    );
  const run = async (name: string) => {
    await pods.create(name, { resources: { limits: { [dongle]: '1' } } });
    return pods.statusAfter('1s', name);
  };
  await plugin.serve();
  await cluster.time.advance('1s');
  await expect(cluster.settle(plugin.register('cpu'))).rejects.toThrow('the ResourceName "cpu" is invalid');
  await cluster.settle(plugin.register());
  await counted('2', '2');
  await run('first');

  await cluster.stop('kubelet-node-1');
  await cluster.start('kubelet-node-1');
  expect((await run('early')).reason).toBe(`OutOf${dongle}`);
  await cluster.settle(plugin.register());
  await counted('2', '2');
  await run('second');
  expect(plugin.prepared).toEqual(['b', 'a']);

  plugin.break('b');
  await counted('2', '1');
  expect((await pods.statusAfter('1s', 'first')).containerStatuses?.[0]?.allocatedResourcesStatus).toEqual([
    { name: dongle, resources: [{ resourceID: 'b', health: 'Unhealthy' }] },
  ]);
  await plugin.stop();
  await counted('2', '0');
});

it('has a claim prepared from its first pod to its last, and withdraws the devices of a driver that has gone', async () => {
  const { api } = cluster;
  const namespace = 'default';
  const driver = new GpuDriver();
  driver.errors.prepare = 'too hot';
  const server = await driver.install(cluster);
  const requests = [{ name: 'gpu', exactly: { deviceClassName: 'gpu' } }];
  await cluster.settle(
    api.create(ResourceClaim, { metadata: { name: 'gpu', namespace }, spec: { devices: { requests } } }),
  );
  await cluster.time.advance('1s');
  for (const name of ['a', 'b'])
    await pods.create(name, {}, { nodeName: undefined, resourceClaims: [{ name: 'gpu', resourceClaimName: 'gpu' }] });
  expect((await pods.statusAfter('5s', 'a')).phase).toBe('Pending');
  expect(await pods.events('a')).toContainEqual(expect.stringMatching(/FailedPrepareDynamicResources .*: too hot/));
  driver.errors.prepare = '';
  expect((await pods.statusAfter('12s', 'b')).phase).toBe('Running');

  await pods.restartKubelet();
  for (const [name, left] of [
    ['a', 1],
    ['b', 0],
  ] as const) {
    await cluster.settle(api.delete(Pod, { namespace, name }));
    await cluster.waitFor(Pod, { namespace, name }, (pod) => pod === undefined);
    expect(driver.prepared.size).toBe(left);
  }
  await server.stop();
  await cluster.waitForAll(ResourceSlice, (slices) => slices.length === 0);
});
