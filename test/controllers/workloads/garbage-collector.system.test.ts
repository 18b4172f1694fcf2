import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Deployment, type ObjectKey, Pod, ReplicaSet, ReplicationController } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../../support/quiet-cluster.ts';
import { TestNamespace } from '../../support/test-namespace.ts';
import { workloadImage } from '../../support/workload-requests.ts';

const podCount = 8;
const sharedPodCount = 3;
/** What the collector deletes by mistake, it deletes soon. */
const graceOfMistakes = '30s';

describe('the garbage collector', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startQuietCluster();
  });
  afterAll(() => cluster.close());

  const controllers = 'replicationcontrollers';
  const deployments = 'apps/v1/deployments';
  const template = (labels: object) => ({
    metadata: { labels },
    spec: { terminationGracePeriodSeconds: 0, containers: [{ name: 'worker', image: workloadImage }] },
  });
  const replicationController = (name: string, replicas: number, labels: object) => ({
    metadata: { name },
    spec: { replicas, selector: labels, template: template(labels) },
  });
  const createDeployment = (namespace: TestNamespace, labels: object) =>
    namespace.create(deployments, {
      metadata: { name: 'catalog' },
      spec: {
        replicas: 2,
        selector: { matchLabels: labels },
        template: template(labels),
      },
    });

  const podsIn = async (namespace: TestNamespace) => (await namespace.get('pods')).items;
  const untilPods = (namespace: TestNamespace, condition: (count: number) => boolean) =>
    cluster.waitForAll(Pod, (pods) =>
      condition(pods.filter((pod) => pod.metadata.namespace === namespace.name).length),
    );
  const untilComplete = (key: ObjectKey) =>
    cluster.waitFor(ReplicationController, key, (owner) => owner?.status?.replicas === owner?.spec.replicas);
  const untilGone = (key: ObjectKey) => cluster.waitFor(ReplicationController, key, (owner) => owner === undefined);
  const remove = (namespace: TestNamespace, path: string, uid: string, propagationPolicy: string) =>
    namespace.delete(path, { propagationPolicy, preconditions: { uid } });

  it('leaves neither owner nor pods after a Background deletion', async () => {
    const namespace = await TestNamespace.create(cluster, 'delete-pods');
    const owner = await namespace.create(controllers, replicationController('mailer', 3, { queue: 'a' }));
    await untilPods(namespace, (count) => count > 0);
    await remove(namespace, `${controllers}/mailer`, owner.metadata.uid, 'Background');
    await untilPods(namespace, (count) => count === 0);
    expect((await namespace.get(controllers)).items).toEqual([]);
    expect(await podsIn(namespace)).toEqual([]);
  });

  it('strips ownerReferences from pods after an Orphan deletion, and lets them run', async () => {
    const namespace = await TestNamespace.create(cluster, 'orphan-pods');
    const owner = await namespace.create(controllers, replicationController('mailer', podCount, { queue: 'b' }));
    const key = { namespace: namespace.name, name: 'mailer' };
    await untilComplete(key);
    await remove(namespace, `${controllers}/mailer`, owner.metadata.uid, 'Orphan');
    await untilGone(key);
    await cluster.time.advance(graceOfMistakes);
    const pods = await podsIn(namespace);
    expect(pods).toHaveLength(podCount);
    for (const { metadata } of pods) {
      expect([metadata.ownerReferences, metadata.deletionTimestamp]).toEqual([undefined, undefined]);
    }
  });

  it('cascades a Background deletion through two levels of owners', async () => {
    const namespace = await TestNamespace.create(cluster, 'delete-rs');
    const { metadata } = await createDeployment(namespace, { queue: 'c' });
    const own = (sets: ReplicaSet[]) => sets.filter((set) => set.metadata.namespace === namespace.name);
    await cluster.waitForAll(ReplicaSet, (sets) => own(sets).length > 0);
    await remove(namespace, `${deployments}/catalog`, metadata.uid, 'Background');
    await cluster.waitForAll(ReplicaSet, (sets) => own(sets).length === 0);
    await untilPods(namespace, (count) => count === 0);
    expect((await namespace.get(deployments)).items).toEqual([]);
  });

  it('detaches only the first level in an Orphan deletion, and keeps the pods below it', async () => {
    const namespace = await TestNamespace.create(cluster, 'orphan-rs');
    const { metadata } = await createDeployment(namespace, { queue: 'd' });
    const key = { namespace: namespace.name, name: 'catalog' };
    await cluster.waitForAll(ReplicaSet, (sets) =>
      sets.some((set) => set.metadata.namespace === namespace.name && set.status?.replicas === 2),
    );
    await remove(namespace, `${deployments}/catalog`, metadata.uid, 'Orphan');
    await cluster.waitFor(Deployment, key, (deployment) => deployment === undefined);
    await cluster.time.advance(graceOfMistakes);
    const { items } = await namespace.get('apps/v1/replicasets');
    expect(items).toHaveLength(1);
    expect(items[0].metadata.ownerReferences).toBeUndefined();
    expect(await podsIn(namespace)).toHaveLength(2);
  });

  it('has removed every pod by the time a Foreground deletion finishes', async () => {
    const namespace = await TestNamespace.create(cluster, 'foreground');
    const owner = await namespace.create(controllers, replicationController('mailer', podCount, { queue: 'e' }));
    const key = { namespace: namespace.name, name: 'mailer' };
    await untilComplete(key);
    await remove(namespace, `${controllers}/mailer`, owner.metadata.uid, 'Foreground');
    await untilGone(key);
    expect(await podsIn(namespace)).toEqual([]);
  });

  it('hands shared pods to their remaining owner in a Foreground deletion', async () => {
    const namespace = await TestNamespace.create(cluster, 'two-owners');
    const leaving = await namespace.create(controllers, replicationController('day-shift', podCount, { queue: 'f' }));
    const staying = await namespace.create(controllers, replicationController('night-shift', 0, { queue: 'g' }));
    const key = { namespace: namespace.name, name: 'day-shift' };
    await untilComplete(key);
    const { name, uid } = staying.metadata;
    const ownerReferences = [{ apiVersion: 'v1', kind: 'ReplicationController', name, uid }];
    for (const pod of (await podsIn(namespace)).slice(0, sharedPodCount)) {
      await namespace.patch(`pods/${pod.metadata.name}`, { metadata: { ownerReferences } });
    }
    await remove(namespace, `${controllers}/day-shift`, leaving.metadata.uid, 'Foreground');
    await untilGone(key);
    const left = await podsIn(namespace);
    expect(left).toHaveLength(sharedPodCount);
    for (const { metadata } of left) {
      expect(metadata.deletionTimestamp).toBeUndefined();
      expect(metadata.ownerReferences).toEqual(ownerReferences);
    }
  });

  it('finishes a Foreground deletion among pods that own each other in a ring', async () => {
    const namespace = await TestNamespace.create(cluster, 'ring');
    const uids = new Map<string, string>();
    for (const name of ['rock', 'paper', 'scissors']) {
      const { spec } = template({});
      uids.set(name, (await namespace.create('pods', { metadata: { name }, spec })).metadata.uid);
    }
    const depend = (pod: string, name: string) => {
      const owner = { apiVersion: 'v1', kind: 'Pod', name, uid: uids.get(name) };
      const ownerReferences = [{ ...owner, controller: true, blockOwnerDeletion: true }];
      return namespace.patch(`pods/${pod}`, { metadata: { ownerReferences } });
    };
    await depend('rock', 'scissors');
    await depend('paper', 'rock');
    await depend('scissors', 'paper');
    await remove(namespace, 'pods/rock', uids.get('rock') ?? '', 'Foreground');
    await untilPods(namespace, (count) => count === 0);
    expect(await podsIn(namespace)).toEqual([]);
  });
});
