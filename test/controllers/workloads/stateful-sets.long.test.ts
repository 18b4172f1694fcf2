import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { TestCluster } from '@orrery/testing';
import { exerciseStatusConditions } from '../../support/api-operations.ts';
import { eventually } from '../../support/eventually.ts';
import type { WatchEvent } from '../../support/https-exchange.ts';
import { startQuietCluster } from '../../support/quiet-cluster.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import type { ReadObject } from '../../support/test-namespace.ts';
import {
  marks,
  otherImage,
  podTemplate,
  WorkloadRequests,
  workload,
  workloadImage,
} from '../../support/workload-requests.ts';

const labels = { app: 'ledger', tier: 'storage' };

/** A stateful set `ledger` whose pods are ready as long as they find no mark of their name. */
function statefulSet(replicas: number, spec: object = {}, own: object = labels) {
  const command = ['sh', '-c', 'test -f /marks/$HOSTNAME && exit 1; exit 0'];
  const readinessProbe = { exec: { command }, periodSeconds: 1, failureThreshold: 1 };
  const container = { name: 'database', image: workloadImage, readinessProbe, volumeMounts: marks.volumeMounts };
  const template = podTemplate('database', own);
  return workload('ledger', replicas, own, {
    serviceName: 'ledger-peers',
    template: { ...template, spec: { ...template.spec, containers: [container], volumes: marks.volumes } },
    ...spec,
  });
}

describe('stateful sets', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startQuietCluster({ https: true });
  });
  afterAll(() => cluster.close());

  const name = 'ledger';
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

  it('advance currentRevision only after a rollout, and reuse the revision of a reverted template', async () => {
    const work = await WorkloadRequests.in(cluster, 'stateful-rollback');
    await work.statefulSets.create(statefulSet(3));
    await work.readyPods(labels, 3);
    const { currentRevision: first, updateRevision } = await observed(work);
    expect(updateRevision).toBe(first);
    const before = Array(3).fill([workloadImage, first]);
    expect(await versions(work)).toEqual(before);

    await breakPods(work, 'ledger-1');
    await setImage(work, otherImage);
    const { currentRevision, updateRevision: second } = await observed(work);
    expect(currentRevision).toBe(first);
    expect(second).not.toBe(first);
    await breakPods(work);
    const after = Array(3).fill([otherImage, second]);
    await untilVersions(work, after);
    await until(work, ({ status }) => status.currentRevision === second);

    await breakPods(work, 'ledger-1');
    await setImage(work, workloadImage);
    expect(await observed(work)).toMatchObject({ currentRevision: second, updateRevision: first });
    await breakPods(work);
    await untilVersions(work, before);
    await until(work, ({ status }) => status.currentRevision === first);
  });

  it('keep ordinals below the partition on the old revision, even when their pods are deleted', async () => {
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
    for (const pod of ['ledger-0', 'ledger-2']) await work.pods.delete(pod);
    await work.readyPods(labels, 3);
    expect(await versions(work)).toEqual([old, old, updated]);

    await work.statefulSets.strategicPatch(name, { spec: partitioned(1) });
    await untilVersions(work, [old, updated, updated]);
    await work.statefulSets.strategicPatch(name, { spec: partitioned(0) });
    await untilVersions(work, [updated, updated, updated]);
    await until(work, ({ status }) => status.currentRevision === updateRevision);
  });

  it('add pods from the lowest ordinal and remove them from the highest, waiting for readiness', async () => {
    const work = await WorkloadRequests.in(cluster, 'stateful-order');
    const { metadata: atFirst } = await work.pods.list();
    await work.statefulSets.create(statefulSet(1));
    await work.readyPods(labels, 1);
    await breakPods(work, 'ledger-0');
    await scale(work, 3);
    await cluster.time.advance('10s');
    expect(await podNames(work)).toEqual(['ledger-0']);
    await breakPods(work);
    await work.readyPods(labels, 3);
    expect(await order(work, atFirst.resourceVersion, 'ADDED', 3)).toEqual(['ledger-0', 'ledger-1', 'ledger-2']);

    const { metadata: atLast } = await work.pods.list();
    await breakPods(work, 'ledger-0', 'ledger-1', 'ledger-2');
    await scale(work, 0);
    await cluster.time.advance('10s');
    expect(await podNames(work)).toEqual(['ledger-0', 'ledger-1', 'ledger-2']);
    await breakPods(work);
    await work.readyPods(labels, 0);
    expect(await order(work, atLast.resourceVersion, 'DELETED', 3)).toEqual(['ledger-2', 'ledger-1', 'ledger-0']);
  });

  it('do not wait for readiness to grow or shrink under the policy Parallel', async () => {
    const work = await WorkloadRequests.in(cluster, 'stateful-burst');
    await work.statefulSets.create(statefulSet(1, { podManagementPolicy: 'Parallel' }));
    await work.readyPods(labels, 1);
    await breakPods(work, 'ledger-0');
    await scale(work, 3);
    await eventually(cluster, async () => (await podNames(work)).length === 3);
    await breakPods(work);
    await work.readyPods(labels, 3);
    await breakPods(work, 'ledger-0', 'ledger-1', 'ledger-2');
    await scale(work, 0);
    await eventually(cluster, async () => (await podNames(work)).length === 0);
    await until(work, ({ status }) => status.replicas === 0);
  });

  it('replace a pod that the kubelet rejects until its host port is free', async () => {
    const work = await WorkloadRequests.in(cluster, 'stateful-rejected');
    const ports = [{ name: 'sql', hostPort: 15432, containerPort: 5432 }];
    const spec = { nodeName: 'node-1', containers: [{ name: 'database', image: otherImage, ports }] };
    await work.pods.create({ metadata: { name: 'squatter' }, spec });
    await work.until(work.pods, 'squatter', ({ status }) => status.phase === 'Running');
    // The node rejects a pod whose port is taken.
    await work.statefulSets.create(workload(name, 1, labels, { template: { metadata: { labels }, spec } }));
    const uid = async () => (await podsOf(work)).find(({ metadata }) => metadata.name === 'ledger-0')?.metadata.uid;
    await eventually(cluster, async () => (await uid()) !== undefined);
    const rejected = await uid();
    await eventually(cluster, async () => ![undefined, rejected].includes(await uid()));
    await work.pods.delete('squatter', { gracePeriodSeconds: 0 });
    await work.readyPods(labels, 1);
  });

  it('run as many pods as an unconditional PUT or a PATCH of /scale requests', async () => {
    const work = await WorkloadRequests.in(cluster, 'stateful-scale');
    await work.statefulSets.create(statefulSet(1));
    await work.readyPods(labels, 1);
    await until(work, ({ status }) => status.replicas === 1);
    const found = await work.statefulSets.get('ledger/scale');
    expect([found.spec.replicas, found.status.replicas]).toEqual([1, 1]);
    const wanted = { ...found, metadata: { ...found.metadata, resourceVersion: '' }, spec: { replicas: 5 } };
    expect((await work.statefulSets.replace('ledger/scale', wanted)).spec.replicas).toBe(5);
    expect((await work.statefulSets.get(name)).spec.replicas).toBe(5);
    await work.statefulSets.strategicPatch('ledger/scale', { spec: { replicas: 3 } });
    expect((await work.statefulSets.get(name)).spec.replicas).toBe(3);
    await work.readyPods(labels, 3);
  });

  it('roll out a container added by a patch, and leave the cluster-wide list when deleted by label', async () => {
    const work = await WorkloadRequests.in(cluster, 'stateful-collection');
    const everywhere = new ResourceRequests(cluster, '/apis/apps/v1/statefulsets');
    await work.statefulSets.create(statefulSet(1));
    await work.readyPods(labels, 1);
    const image = 'example.com/exporter:1';
    await work.statefulSets.strategicPatch(name, {
      metadata: { labels: { metrics: 'exported' } },
      spec: { replicas: 2, template: { spec: { containers: [{ name: 'exporter', image }] } } },
    });
    await until(work, ({ status }) => status.updatedReplicas === 2 && status.readyReplicas === 2);
    expect((await podsOf(work)).map(({ spec }) => spec.containers[0].image)).toEqual([image, image]);
    expect((await everywhere.list('labelSelector=metrics=exported')).items).toHaveLength(1);
    await work.statefulSets.deleteCollection('labelSelector=metrics=exported');
    expect((await everywhere.list('labelSelector=metrics=exported')).items).toEqual([]);
  });

  it('show watchers the conditions that clients write to /status', async () => {
    const work = await WorkloadRequests.in(cluster, 'stateful-status');
    await work.statefulSets.create(statefulSet(1, {}, { team: 'billing' }));
    await work.readyPods({ team: 'billing' }, 1);
    await until(work, ({ status }) => status.availableReplicas === 1);
    await exerciseStatusConditions(work.statefulSets, name, 'labelSelector=team=billing');
  });
});
