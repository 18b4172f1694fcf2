import { afterEach, describe, expect, it } from '@jest/globals';
import { type ApiObject, ConfigMap, Deployment, Pod, type ResourceType, Service } from '@orrery/api/objects';
import type { Informers } from '@orrery/client';
import { Manager } from '@orrery/service';
import { startCluster, type TestCluster } from '@orrery/testing';
import { deployment } from '../support/deployment.fixture.ts';

const key = { namespace: 'default', name: 'hello' };
const running: TestCluster[] = [];
const readers: Informers[] = [];

async function clusterThatShares(sharesObjects: boolean): Promise<TestCluster> {
  await closeAll();
  const cluster = await startCluster({ seed: 7, nodes: 3, settings: { apiserver: { sharesObjects } } });
  running.push(cluster);
  return cluster;
}

async function closeAll(): Promise<void> {
  for (const informers of readers.splice(0)) await informers.stop();
  for (const cluster of running.splice(0)) await cluster.close();
}

afterEach(closeAll);

/** An informer as built-in services have it. */
async function sharingInformer<T extends ApiObject>(cluster: TestCluster, type: ResourceType<T>) {
  const { informers } = new Manager(
    { ...(await cluster.connect('reader')), instance: 'reader' },
    { user: 'system:admin' },
  );
  const informer = informers.for(type);
  readers.push(informers);
  await cluster.settle(informers.start());
  return informer;
}

/** A rollout, a lost node and a deletion. */
async function live(sharesObjects: boolean) {
  const cluster = await clusterThatShares(sharesObjects);
  const { lister } = await sharingInformer(cluster, Pod);
  await cluster.api.create(Service, { metadata: key, spec: { selector: { app: 'hello' }, ports: [{ port: 80 }] } });
  await cluster.api.create(Deployment, deployment('hello', 7));
  await cluster.waitFor(Deployment, key, (object) => object?.status.readyReplicas === 7);
  const labelObjects = new Set(lister.list().map(({ metadata }) => metadata.labels)).size;
  const body = { spec: { template: { metadata: { annotations: { version: '2' } } } } };
  await cluster.api.patch(Deployment, key, { type: 'merge', body });
  await cluster.crash('kubelet-node-2');
  await cluster.time.advance('6m');
  await cluster.start('kubelet-node-2');
  await cluster.api.delete(Deployment, key);
  await cluster.time.advance('1m');
  return { history: await cluster.history(), labelObjects };
}

describe('objects that are passed by reference', () => {
  it('give the same history from one seed as over protobuf [long]', async () => {
    const [byReference, overProtobuf] = [await live(true), await live(false)];
    expect([byReference.labelObjects, overProtobuf.labelObjects]).toEqual([1, 7]);
    expect(byReference.history.length).toBeGreaterThan(200);
    expect(byReference.history).toEqual(overProtobuf.history);
  });

  it('are also shared by lists of several messages, and in a fork [long]', async () => {
    const cluster = await clusterThatShares(true);
    await cluster.api.create(Deployment, deployment('hello', 100));
    await cluster.waitFor(Deployment, key, (object) => object?.status.readyReplicas === 100);
    running.push(await cluster.fork());
    for (const one of running) {
      const pods = (await sharingInformer(one, Pod)).lister.list();
      expect(new Set(pods.map(({ metadata }) => metadata.labels)).size).toBe(1);
      const { items } = await one.api.list(Pod);
      expect(pods).toEqual(items);
      expect(items.some(Object.isFrozen)).toBe(false);
    }
  });

  it.each([
    ['a small one', 'one'],
    ['one that is too large to share', 'x'.repeat(100_000)],
  ])('throw when a built-in service changes %s', async (_, value) => {
    const cluster = await clusterThatShares(true);
    const informer = await sharingInformer(cluster, ConfigMap);
    const created = await cluster.api.create(ConfigMap, { metadata: key, data: { value } });
    await cluster.settle(informer.caughtUp(created.metadata.resourceVersion));
    const { data = {}, metadata } = informer.lister.get(key) as ConfigMap;
    expect(() => Object.assign(data, { value: 'two' })).toThrow(/read only property 'value'/);
    expect(() => Object.assign(metadata, { labels: {} })).toThrow(/not extensible/);
    expect((await cluster.api.get(ConfigMap, key))?.data).toEqual({ value });
  });

  it("are copied for the caller of a request or a wait, whose changes are nobody else's", async () => {
    const cluster = await clusterThatShares(true);
    await cluster.informer(ConfigMap);
    const results = [
      await cluster.api.create(ConfigMap, { metadata: key, data: { value: 'one' } }),
      await cluster.api.get(ConfigMap, key),
      await cluster.waitFor(ConfigMap, key, (object) => object !== undefined),
    ];
    for (const result of results) Object.assign(result?.data ?? {}, { value: 'two' });
    expect(results.map((result) => result?.data?.value)).toEqual(['two', 'two', 'two']);
    expect((await cluster.api.get(ConfigMap, key))?.data).toEqual({ value: 'one' });
  });
});
