import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { exerciseStatusConditions } from '../../support/api-operations.ts';
import { eventually } from '../../support/eventually.ts';
import type { WatchEvent } from '../../support/https-exchange.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import type { ReadObject } from '../../support/test-namespace.ts';
import { marks, podTemplate, WorkloadRequests, workload, workloadImage } from '../../support/workload-requests.ts';

const otherImage = 'registry.k8s.io/e2e-test-images/agnhost:2.53';
const labels = { foo: 'bar', baz: 'blah' };

/** A stateful set `ss` whose pods are ready as long as they find no mark of their name. */
function statefulSet(replicas: number, spec: object = {}, own: object = labels) {
  const command = ['sh', '-c', 'test -f /marks/$HOSTNAME && exit 1; exit 0'];
  const readinessProbe = { exec: { command }, periodSeconds: 1, failureThreshold: 1 };
  const container = { name: 'webserver', image: workloadImage, readinessProbe, volumeMounts: marks.volumeMounts };
  const template = podTemplate('webserver', own);
  return workload('ss', replicas, own, {
    serviceName: 'test',
    template: { ...template, spec: { ...template.spec, containers: [container], volumes: marks.volumes } },
    ...spec,
  });
}

describe('stateful sets', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ https: true });
  });
  afterAll(() => cluster.close());

  const name = 'ss';
  const until = (work: WorkloadRequests, condition: (set: ReadObject) => boolean) =>
    work.until(work.statefulSets, name, condition);
  /** Waits until the controller has seen the newest spec; answers the status. */
  const observed = async (work: WorkloadRequests): Promise<ReadObject> => {
    await until(work, ({ metadata, status }) => status.observedGeneration >= metadata.generation);
    return (await work.statefulSets.get(name)).status;
  };
  const podsOf = async (work: WorkloadRequests): Promise<ReadObject[]> => {
    const { items } = await work.pods.list();
    return items.sort((a: ReadObject, b: ReadObject) => (a.metadata.name < b.metadata.name ? -1 : 1));
  };
  /** Image and revision of each pod. */
  const versions = async (work: WorkloadRequests) =>
    (await podsOf(work)).map(({ metadata, spec }) => [
      spec.containers[0].image,
      metadata.labels['controller-revision-hash'],
    ]);
  const untilVersions = (work: WorkloadRequests, expected: readonly (readonly string[])[]) =>
    eventually(cluster, async () => JSON.stringify(await versions(work)) === JSON.stringify(expected));
  const setImage = (work: WorkloadRequests, image: string) =>
    work.statefulSets.update(name, ({ spec }) => {
      spec.template.spec.containers[0].image = image;
    });
  const scale = (work: WorkloadRequests, replicas: number) =>
    work.statefulSets.strategicPatch(name, { spec: { replicas } });
  /** Makes these pods unready, and all others ready. */
  const breakPods = async (work: WorkloadRequests, ...pods: readonly string[]) => {
    await work.mark(...pods);
    const isReady = ({ status }: ReadObject) =>
      status.conditions.find(({ type }: ReadObject) => type === 'Ready')?.status === 'True';
    await eventually(cluster, async () =>
      (await podsOf(work)).every((pod) => isReady(pod) !== pods.includes(pod.metadata.name)),
    );
  };
  const podNames = async (work: WorkloadRequests) => (await podsOf(work)).map(({ metadata }) => metadata.name);
  /** Names of the pods that came or went since then, in order. */
  const order = async (work: WorkloadRequests, since: string, type: string, count: number) => {
    const isMeant = (event: WatchEvent) => event.type === type;
    const events = await work.pods.watchedUntil(since, (all) => all.filter(isMeant).length === count);
    return events.filter(isMeant).map(({ object }) => object.metadata.name);
  };

  it('[sig-apps] StatefulSet Basic StatefulSet functionality [StatefulSetBasic] should perform rolling updates and roll backs of template modifications', async () => {
    const work = await WorkloadRequests.in(cluster, 'stateful-rollback');
    await work.statefulSets.create(statefulSet(3));
    await work.readyPods(labels, 3);
    const { currentRevision: first, updateRevision } = await observed(work);
    expect(updateRevision).toBe(first);
    const before = Array(3).fill([workloadImage, first]);
    expect(await versions(work)).toEqual(before);

    await breakPods(work, 'ss-1');
    await setImage(work, otherImage);
    const { currentRevision, updateRevision: second } = await observed(work);
    expect(currentRevision).toBe(first);
    expect(second).not.toBe(first);
    await breakPods(work);
    const after = Array(3).fill([otherImage, second]);
    await untilVersions(work, after);
    await until(work, ({ status }) => status.currentRevision === second);

    await breakPods(work, 'ss-1');
    await setImage(work, workloadImage);
    expect(await observed(work)).toMatchObject({ currentRevision: second, updateRevision: first });
    await breakPods(work);
    await untilVersions(work, before);
    await until(work, ({ status }) => status.currentRevision === first);
  });

  it('[sig-apps] StatefulSet Basic StatefulSet functionality [StatefulSetBasic] should perform canary updates and phased rolling updates of template modifications', async () => {
    const work = await WorkloadRequests.in(cluster, 'stateful-canary');
    const partitioned = (partition: number) => ({
      updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition } },
    });
    await work.statefulSets.create(statefulSet(3, partitioned(3)));
    await work.readyPods(labels, 3);
    await setImage(work, otherImage);
    const { currentRevision, updateRevision } = await observed(work);
    expect(updateRevision).not.toBe(currentRevision);
    const old = [workloadImage, currentRevision];
    const updated = [otherImage, updateRevision];
    await cluster.time.advance('10s');
    expect(await versions(work)).toEqual([old, old, old]);

    await work.statefulSets.strategicPatch(name, { spec: partitioned(2) });
    await untilVersions(work, [old, old, updated]);
    await work.readyPods(labels, 3);
    // Pods come back as the partition has them.
    for (const pod of ['ss-0', 'ss-2']) await work.pods.delete(pod);
    await work.readyPods(labels, 3);
    expect(await versions(work)).toEqual([old, old, updated]);

    await work.statefulSets.strategicPatch(name, { spec: partitioned(1) });
    await untilVersions(work, [old, updated, updated]);
    await work.statefulSets.strategicPatch(name, { spec: partitioned(0) });
    await untilVersions(work, [updated, updated, updated]);
    await until(work, ({ status }) => status.currentRevision === updateRevision);
  });

  it('[sig-apps] StatefulSet Basic StatefulSet functionality [StatefulSetBasic] Scaling should happen in predictable order and halt if any stateful pod is unhealthy [Slow]', async () => {
    const work = await WorkloadRequests.in(cluster, 'stateful-order');
    const { metadata: atFirst } = await work.pods.list();
    await work.statefulSets.create(statefulSet(1));
    await work.readyPods(labels, 1);
    await breakPods(work, 'ss-0');
    await scale(work, 3);
    await cluster.time.advance('10s');
    expect(await podNames(work)).toEqual(['ss-0']);
    await breakPods(work);
    await work.readyPods(labels, 3);
    expect(await order(work, atFirst.resourceVersion, 'ADDED', 3)).toEqual(['ss-0', 'ss-1', 'ss-2']);

    const { metadata: atLast } = await work.pods.list();
    await breakPods(work, 'ss-0', 'ss-1', 'ss-2');
    await scale(work, 0);
    await cluster.time.advance('10s');
    expect(await podNames(work)).toEqual(['ss-0', 'ss-1', 'ss-2']);
    await breakPods(work);
    await work.readyPods(labels, 0);
    expect(await order(work, atLast.resourceVersion, 'DELETED', 3)).toEqual(['ss-2', 'ss-1', 'ss-0']);
  });

  it('[sig-apps] StatefulSet Basic StatefulSet functionality [StatefulSetBasic] Burst scaling should run to completion even with unhealthy pods [Slow]', async () => {
    const work = await WorkloadRequests.in(cluster, 'stateful-burst');
    await work.statefulSets.create(statefulSet(1, { podManagementPolicy: 'Parallel' }));
    await work.readyPods(labels, 1);
    await breakPods(work, 'ss-0');
    await scale(work, 3);
    await eventually(cluster, async () => (await podNames(work)).length === 3);
    await breakPods(work);
    await work.readyPods(labels, 3);
    await breakPods(work, 'ss-0', 'ss-1', 'ss-2');
    await scale(work, 0);
    await eventually(cluster, async () => (await podNames(work)).length === 0);
    await until(work, ({ status }) => status.replicas === 0);
  });

  it('[sig-apps] StatefulSet Basic StatefulSet functionality [StatefulSetBasic] Should recreate evicted statefulset', async () => {
    const work = await WorkloadRequests.in(cluster, 'stateful-evicted');
    const ports = [{ name: 'conflict', hostPort: 21017, containerPort: 21017 }];
    const spec = { nodeName: 'node-1', containers: [{ name: 'agnhost', image: otherImage, ports }] };
    await work.pods.create({ metadata: { name: 'test-pod' }, spec });
    await work.until(work.pods, 'test-pod', ({ status }) => status.phase === 'Running');
    // The node rejects a pod whose port is taken.
    await work.statefulSets.create(workload(name, 1, labels, { template: { metadata: { labels }, spec } }));
    const uid = async () => (await podsOf(work)).find(({ metadata }) => metadata.name === 'ss-0')?.metadata.uid;
    await eventually(cluster, async () => (await uid()) !== undefined);
    const rejected = await uid();
    await eventually(cluster, async () => ![undefined, rejected].includes(await uid()));
    await work.pods.delete('test-pod', { gracePeriodSeconds: 0 });
    await work.readyPods(labels, 1);
  });

  it('[sig-apps] StatefulSet Basic StatefulSet functionality [StatefulSetBasic] should have a working scale subresource', async () => {
    const work = await WorkloadRequests.in(cluster, 'stateful-scale');
    await work.statefulSets.create(statefulSet(1));
    await work.readyPods(labels, 1);
    await until(work, ({ status }) => status.replicas === 1);
    const found = await work.statefulSets.get('ss/scale');
    expect([found.spec.replicas, found.status.replicas]).toEqual([1, 1]);
    const wanted = { ...found, metadata: { ...found.metadata, resourceVersion: '' }, spec: { replicas: 2 } };
    expect((await work.statefulSets.replace('ss/scale', wanted)).spec.replicas).toBe(2);
    expect((await work.statefulSets.get(name)).spec.replicas).toBe(2);
    await work.statefulSets.strategicPatch('ss/scale', { spec: { replicas: 4 } });
    expect((await work.statefulSets.get(name)).spec.replicas).toBe(4);
    await work.readyPods(labels, 4);
  });

  it('[sig-apps] StatefulSet Basic StatefulSet functionality [StatefulSetBasic] should list, patch and delete a collection of StatefulSets', async () => {
    const work = await WorkloadRequests.in(cluster, 'stateful-collection');
    const everywhere = new ResourceRequests(cluster, '/apis/apps/v1/statefulsets');
    await work.statefulSets.create(statefulSet(1));
    await work.readyPods(labels, 1);
    const image = 'registry.k8s.io/pause:3.10';
    await work.statefulSets.strategicPatch(name, {
      metadata: { labels: { 'test-ss': 'patched' } },
      spec: { replicas: 2, template: { spec: { containers: [{ name: 'test-ss', image }] } } },
    });
    await until(work, ({ status }) => status.updatedReplicas === 2 && status.readyReplicas === 2);
    expect((await podsOf(work)).map(({ spec }) => spec.containers[0].image)).toEqual([image, image]);
    expect((await everywhere.list('labelSelector=test-ss=patched')).items).toHaveLength(1);
    await work.statefulSets.deleteCollection('labelSelector=test-ss=patched');
    expect((await everywhere.list('labelSelector=test-ss=patched')).items).toEqual([]);
  });

  it('[sig-apps] StatefulSet Basic StatefulSet functionality [StatefulSetBasic] should validate Statefulset Status endpoints', async () => {
    const work = await WorkloadRequests.in(cluster, 'stateful-status');
    await work.statefulSets.create(statefulSet(1, {}, { e2e: 'testing' }));
    await work.readyPods({ e2e: 'testing' }, 1);
    await until(work, ({ status }) => status.availableReplicas === 1);
    await exerciseStatusConditions(work.statefulSets, name, 'labelSelector=e2e=testing');
  });
});
