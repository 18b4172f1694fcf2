import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { TestCluster } from '@orrery/testing';
import { eventually } from '../../support/eventually.ts';
import { startQuietCluster } from '../../support/quiet-cluster.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import type { ReadObject } from '../../support/test-namespace.ts';
import { workloadImage as image, otherImage, WorkloadRequests } from '../../support/workload-requests.ts';

describe('pods', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startQuietCluster({ https: true });
  });
  afterAll(() => cluster.close());

  const pod = (name: string, labels: object = {}, spec: object = {}) => ({
    metadata: { name, labels },
    spec: { terminationGracePeriodSeconds: 1, containers: [{ name: 'main', image }], ...spec },
  });
  const isRunning = ({ status }: ReadObject) => status.phase === 'Running';
  const runningPod = async (namespace: string, labels: object = {}, spec: object = {}) => {
    const work = await WorkloadRequests.in(cluster, namespace);
    await work.pods.create(pod('pod', labels, spec));
    await work.until(work.pods, 'pod', isRunning);
    return work;
  };
  const events = (types: readonly { type: string }[]) => types.map(({ type }) => type);

  it('show watchers their grace period and deletionTimestamp before they disappear', async () => {
    const work = await WorkloadRequests.in(cluster, 'graceful');
    const label = 'labelSelector=shift=day';
    const { items, metadata } = await work.pods.list(label);
    expect(items).toEqual([]);
    await work.pods.create(pod('pod', { app: 'shop', shift: 'day' }, { terminationGracePeriodSeconds: 8 }));
    expect((await work.pods.list(label)).items).toHaveLength(1);
    await work.until(work.pods, 'pod', isRunning);
    await work.pods.delete('pod', { gracePeriodSeconds: 8 });
    await eventually(cluster, () => work.pods.isGone('pod'));
    const seen = await untilDeleted(work.pods, metadata.resourceVersion, label);
    expect(events(seen)[0]).toBe('ADDED');
    const { object } = seen.at(-1) ?? {};
    expect(object?.metadata).toMatchObject({ deletionTimestamp: expect.anything() });
    expect(seen.find((event) => event.object.metadata.deletionGracePeriodSeconds === 8)?.type).toBe('MODIFIED');
    expect((await work.pods.list(label)).items).toEqual([]);
  });

  it('are found by the new value of a label after a PUT', async () => {
    const work = await runningPod('updated', { shift: 'day' });
    expect((await work.pods.list('labelSelector=shift=day')).items).toHaveLength(1);
    await work.pods.update('pod', ({ metadata }) => {
      metadata.labels.shift = 'night';
    });
    expect((await work.pods.list('labelSelector=shift=night')).items).toHaveLength(1);
  });

  it('fail with DeadlineExceeded when given a deadline while they run', async () => {
    const work = await runningPod('deadline');
    await work.pods.update('pod', ({ spec }) => {
      spec.activeDeadlineSeconds = 3;
    });
    await work.until(
      work.pods,
      'pod',
      ({ status }) => status.phase === 'Failed' && status.reason === 'DeadlineExceeded',
    );
  });

  it('report an IPv4 address in status.hostIP once they run', async () => {
    const work = await runningPod('host-ip');
    expect((await work.pods.get('pod')).status.hostIP).toMatch(/^\d+\.\d+\.\d+\.\d+$/);
  });

  it('all terminate when deleted by a shared label', async () => {
    const work = await WorkloadRequests.in(cluster, 'pod-collection');
    const labels = { app: 'shop' };
    for (const name of ['cart', 'catalog', 'search']) await work.pods.create(pod(name, labels));
    await work.readyPods(labels, 3);
    await work.pods.deleteCollection('labelSelector=app=shop');
    await eventually(cluster, async () => (await work.pods.list('labelSelector=app=shop')).items.length === 0);
  });

  it('store a reason and a message written to /status', async () => {
    const work = await runningPod('patched-status', { team: 'content' });
    const everywhere = new ResourceRequests(cluster, '/api/v1/pods');
    expect((await everywhere.list('labelSelector=team=content')).items).toHaveLength(1);
    const { status } = await work.pods.patch('pod/status', {
      status: { message: 'the cache is half full', reason: 'WarmingUp' },
    });
    expect(status).toMatchObject({ message: 'the cache is half full', reason: 'WarmingUp' });
  });

  it('accept a new image and a Ready condition from a client between ADDED and DELETED', async () => {
    const work = await WorkloadRequests.in(cluster, 'pod-lifecycle');
    const label = 'labelSelector=team=sales';
    const { metadata } = await work.pods.list(label);
    await work.pods.create(pod('pod', { team: 'sales' }));
    await work.until(work.pods, 'pod', isRunning);
    await work.pods.strategicPatch('pod', {
      metadata: { labels: { track: 'beta' } },
      spec: { containers: [{ name: 'main', image: otherImage }] },
    });
    const patched = await work.pods.get('pod');
    expect(patched.metadata.labels.track).toBe('beta');
    expect(patched.spec.containers[0].image).toBe(otherImage);
    const replaced = await work.pods.update('pod/status', ({ status }) => {
      for (const condition of status.conditions) if (condition.type === 'Ready') condition.status = 'False';
    });
    expect(replaced.status.conditions).toContainEqual(expect.objectContaining({ type: 'Ready', status: 'False' }));
    await work.pods.deleteCollection(label);
    await eventually(cluster, () => work.pods.isGone('pod'));
    const seen = events(await untilDeleted(work.pods, metadata.resourceVersion, label));
    expect([seen[0], seen.at(-1)]).toEqual(['ADDED', 'DELETED']);
  });

  it('are Guaranteed already in the response to their creation when requests equal limits', async () => {
    const work = await WorkloadRequests.in(cluster, 'qos');
    const amounts = { cpu: '250m', memory: '48Mi' };
    const resources = { requests: amounts, limits: amounts };
    const created = await work.pods.create(pod('pod', {}, { containers: [{ name: 'main', image, resources }] }));
    expect(created.status.qosClass).toBe('Guaranteed');
  });

  it('count changes of deadline, image and tolerations as generations, but not annotations', async () => {
    const work = await runningPod('generation');
    const expectGeneration = async (generation: number) => {
      expect((await work.pods.get('pod')).metadata.generation).toBe(generation);
      await work.until(work.pods, 'pod', ({ status }) => status.observedGeneration === generation);
    };
    await expectGeneration(1);
    await work.pods.patch('pod', { spec: { activeDeadlineSeconds: 7200 } });
    await expectGeneration(2);
    await work.pods.strategicPatch('pod', {
      spec: { containers: [{ name: 'main', image: otherImage }] },
    });
    await expectGeneration(3);
    await work.pods.update('pod', ({ spec }) => {
      spec.tolerations = [...(spec.tolerations ?? []), { key: 'shop.example/spot', operator: 'Exists' }];
    });
    await expectGeneration(4);
    await work.pods.patch('pod', { metadata: { annotations: { owner: 'mina' } } });
    await expectGeneration(4);
  });

  it('ignore the generation that a client sends, and count their deletion as one', async () => {
    const work = await WorkloadRequests.in(cluster, 'custom-generation');
    const { metadata, spec } = pod('pod', {}, { terminationGracePeriodSeconds: 10 });
    const created = await work.pods.create({
      metadata: { ...metadata, generation: 37, finalizers: ['example.com/kept'] },
      spec,
    });
    expect(created.metadata.generation).toBe(1);
    await work.until(work.pods, 'pod', isRunning);
    await work.pods.delete('pod');
    expect((await work.pods.get('pod')).metadata.generation).toBe(2);
    await work.pods.patch('pod', { metadata: { finalizers: null } });
    await eventually(cluster, () => work.pods.isGone('pod'));
  });

  it('have the last of a burst of changes acknowledged by the kubelet', async () => {
    const work = await runningPod('many-generations');
    for (let index = 0; index < 40; index += 1) {
      await work.pods.patch('pod', { spec: { activeDeadlineSeconds: 7200 - index } });
    }
    const { metadata } = await work.pods.get('pod');
    expect(metadata.generation).toBe(41);
    await work.until(work.pods, 'pod', ({ status }) => status.observedGeneration === 41);
  });
});

/** All events until the object is deleted. */
async function untilDeleted(pods: ResourceRequests, resourceVersion: string, query: string) {
  for (let count = 3; ; count += 1) {
    const seen = await pods.watchedSince(resourceVersion, count, query);
    if (seen.at(-1)?.type === 'DELETED') return seen;
  }
}
