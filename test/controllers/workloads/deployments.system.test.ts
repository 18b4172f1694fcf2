import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { eventually } from '../../support/eventually.ts';
import type { WatchEvent } from '../../support/https-exchange.ts';
import { startQuietCluster } from '../../support/quiet-cluster.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import type { ReadObject } from '../../support/test-namespace.ts';
import { otherImage, podTemplate, WorkloadRequests, workload, workloadImage } from '../../support/workload-requests.ts';

describe('deployments', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startQuietCluster({ nodes: 2, https: true });
  });
  afterAll(() => cluster.close());

  const labels = { app: 'shop' };
  const isComplete = ({ metadata, spec, status }: ReadObject) =>
    status.observedGeneration >= metadata.generation &&
    status.updatedReplicas === spec.replicas &&
    status.availableReplicas === spec.replicas &&
    status.replicas === spec.replicas;
  const hasImage = (image: string) => (deployment: ReadObject) =>
    deployment.spec.template.spec.containers[0].image === image;
  const revisionOf = ({ metadata }: ReadObject) => metadata.annotations['deployment.kubernetes.io/revision'];
  const replicaSetsOf = async (work: WorkloadRequests): Promise<ReadObject[]> => (await work.replicaSets.list()).items;
  const sizes = (sets: ReadObject[]) => sets.map(({ spec }) => spec.replicas).sort();

  it('adopt a ReplicaSet, scale it to zero and count on from its revision, even beyond 2^53', async () => {
    const work = await WorkloadRequests.in(cluster, 'rolling-update');
    const annotations = { 'deployment.kubernetes.io/revision': '9007199254740992' };
    const old = workload('legacy', 1, labels);
    await work.replicaSets.create({ ...old, metadata: { ...old.metadata, annotations } });
    await work.readyPods(labels, 1);
    await work.deployments.create({
      ...workload('storefront', 1, labels),
      spec: { replicas: 1, selector: { matchLabels: labels }, template: podTemplate('server', labels, otherImage) },
    });
    await work.until(work.deployments, 'storefront', isComplete);
    expect(revisionOf(await work.deployments.get('storefront'))).toBe('9007199254740993');
    const adopted = await work.replicaSets.get('legacy');
    expect(adopted.spec.replicas).toBe(0);
    expect(adopted.metadata.ownerReferences).toMatchObject([{ kind: 'Deployment', controller: true }]);
    expect(await replicaSetsOf(work)).toHaveLength(2);
  });

  it('stop the old pod before the new one is added under the strategy Recreate', async () => {
    const work = await WorkloadRequests.in(cluster, 'recreate');
    const name = 'billing';
    await work.deployments.create(workload(name, 1, labels, { strategy: { type: 'Recreate' } }));
    await work.until(work.deployments, name, isComplete);
    const before = await work.deployments.get(name);
    const { metadata } = await work.pods.list();
    await work.deployments.update(name, ({ spec }) => {
      spec.template.spec.containers[0] = { name: 'server', image: otherImage };
    });
    await work.until(work.deployments, name, isComplete);
    expect(revisionOf(before)).toBe('1');
    expect(revisionOf(await work.deployments.get(name))).toBe('2');
    // The old pod runs no more before the new one begins.
    const isNew = ({ type }: WatchEvent) => type === 'ADDED';
    const events = await work.pods.watchedUntil(metadata.resourceVersion, (all) => all.some(isNew));
    const isOver = ({ type, object }: WatchEvent) => type === 'DELETED' || object.status.phase !== 'Running';
    expect(events.slice(0, -1).some(isOver)).toBe(true);
  });

  it('keep only the current ReplicaSet with a revisionHistoryLimit of 0', async () => {
    const work = await WorkloadRequests.in(cluster, 'no-history');
    await work.replicaSets.create(workload('legacy', 1, labels));
    await work.readyPods(labels, 1);
    await work.deployments.create({
      metadata: { name: 'catalog' },
      spec: {
        revisionHistoryLimit: 0,
        selector: { matchLabels: labels },
        template: podTemplate('server', labels, otherImage),
      },
    });
    await eventually(cluster, async () => {
      const sets = await replicaSetsOf(work);
      return sets.length === 1 && sets[0].metadata.name.startsWith('catalog');
    });
  });

  it('abandon a stalled rollout for a newer template, and empty both older ReplicaSets', async () => {
    const work = await WorkloadRequests.in(cluster, 'superseded');
    const name = 'checkout';
    await work.replicaSets.create(workload('legacy', 1, labels));
    await work.readyPods(labels, 1);
    await work.deployments.create({
      metadata: { name },
      spec: {
        replicas: 1,
        minReadySeconds: 4,
        strategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } },
        selector: { matchLabels: labels },
        template: podTemplate('draft', labels, 'does-not-exist/shop:3'),
      },
    });
    await eventually(cluster, async () => (await replicaSetsOf(work)).length === 2);
    await work.deployments.update(name, ({ spec }) => {
      spec.template.spec.containers[0] = { name: 'server', image: otherImage };
    });
    await work.until(work.deployments, name, isComplete);
    const deployment = await work.deployments.get(name);
    expect(revisionOf(deployment)).toBe('2');
    expect(hasImage(otherImage)(deployment)).toBe(true);
    expect(sizes(await replicaSetsOf(work))).toEqual([0, 0, 1]);
  });

  it('split replicas added during a stalled rollout by the sizes of their ReplicaSets', async () => {
    const work = await WorkloadRequests.in(cluster, 'proportional');
    const name = 'search';
    const strategy = { type: 'RollingUpdate', rollingUpdate: { maxSurge: 2, maxUnavailable: 1 } };
    await work.deployments.create(workload(name, 6, labels, { strategy }));
    await work.until(work.deployments, name, isComplete);
    // An image that cannot be pulled keeps the rollout in its middle.
    await work.deployments.update(name, ({ spec }) => {
      spec.template.spec.containers[0].image = 'does-not-exist/shop:3';
    });
    await eventually(cluster, async () => String(sizes(await replicaSetsOf(work))) === String([3, 5]));
    await work.until(work.deployments, name, ({ status }) => status.availableReplicas === 5);
    await work.deployments.update(name, ({ spec }) => {
      spec.replicas = 9;
    });
    // 11 pods with the surge, split 3 to 5.
    await eventually(cluster, async () => String(sizes(await replicaSetsOf(work))) === String([4, 7]));
  });

  it('take spec.replicas from an unconditional PUT or a PATCH of /scale', async () => {
    const work = await WorkloadRequests.in(cluster, 'deployment-scale');
    const name = 'cart';
    await work.deployments.create(workload(name, 1, labels));
    await work.until(work.deployments, name, isComplete);
    const scale = await work.deployments.get(`${name}/scale`);
    expect([scale.spec.replicas, scale.status.replicas]).toEqual([1, 1]);
    const updated = await work.deployments.replace(`${name}/scale`, {
      ...scale,
      metadata: { ...scale.metadata, resourceVersion: '' },
      spec: { replicas: 5 },
    });
    expect(updated.spec.replicas).toBe(5);
    expect((await work.deployments.get(name)).spec.replicas).toBe(5);
    await work.deployments.strategicPatch(`${name}/scale`, { spec: { replicas: 3 } });
    expect((await work.deployments.get(name)).spec.replicas).toBe(3);
  });

  it('show watchers the conditions that clients write to /status', async () => {
    const work = await WorkloadRequests.in(cluster, 'deployment-status');
    const name = 'reviews';
    await work.deployments.create(workload(name, 1, { team: 'content' }));
    await work.until(work.deployments, name, isComplete);
    const { metadata } = await work.deployments.list('labelSelector=team=content');
    const { status } = await work.deployments.get(`${name}/status`);
    expect(status.conditions.length).toBeGreaterThan(0);
    const updated = await work.deployments.update(`${name}/status`, (deployment) => {
      deployment.status.conditions.push({
        type: 'Scanned',
        status: 'True',
        reason: 'NoFindings',
        message: '12 layers checked',
      });
    });
    expect(updated.status.conditions).toContainEqual(expect.objectContaining({ type: 'Scanned' }));
    await work.deployments.strategicPatch(`${name}/status`, {
      status: { conditions: [{ type: 'Approved', status: 'True' }] },
    });
    const events = await work.deployments.watchedSince(metadata.resourceVersion, 2, 'labelSelector=team=content');
    const typesOf = ({ object }: { object: ReadObject }) =>
      object.status.conditions.map(({ type }: ReadObject) => type);
    expect(events[0] && typesOf(events[0])).toContain('Scanned');
    expect(events[1] && typesOf(events[1])).toContain('Approved');
  });

  it('converge after image and size change together, and take their pods along when deleted by label', async () => {
    const work = await WorkloadRequests.in(cluster, 'deployment-lifecycle');
    const everywhere = new ResourceRequests(cluster, '/apis/apps/v1/deployments');
    const name = 'reviews';
    const label = 'labelSelector=team=sales';
    const { metadata } = await work.deployments.list(label);
    await work.deployments.create(workload(name, 2, { team: 'sales' }));
    await work.until(work.deployments, name, isComplete);

    await work.deployments.strategicPatch(name, {
      metadata: { labels: { track: 'beta' } },
      spec: { replicas: 1, template: { spec: { containers: [{ name, image: otherImage }] } } },
    });
    await work.until(work.deployments, name, isComplete);
    const found = (await everywhere.list(label)).items;
    expect(found).toMatchObject([{ metadata: { name, labels: { track: 'beta' } } }]);
    expect(hasImage(otherImage)(found[0])).toBe(true);

    await work.deployments.update(`${name}/status`, ({ status }) => {
      status.conditions.push({ type: 'Scanned', status: 'True', reason: 'NoFindings' });
    });
    expect((await work.deployments.get(`${name}/status`)).status.conditions).toContainEqual(
      expect.objectContaining({ type: 'Scanned' }),
    );
    await work.deployments.update(name, ({ metadata: { labels: own }, spec }) => {
      own.track = 'stable';
      spec.replicas = 2;
      spec.template.spec.containers[0].image = workloadImage;
    });
    await work.until(work.deployments, name, isComplete);
    await work.deployments.strategicPatch(`${name}/status`, {
      metadata: { labels: { track: 'retired' } },
    });
    await work.deployments.deleteCollection(label);
    await eventually(cluster, async () => (await work.deployments.list(label)).items.length === 0);
    await cluster.waitForAll(Pod, (pods) => pods.every((pod) => pod.metadata.namespace !== work.namespace.name));
    const [first] = await work.deployments.watchedSince(metadata.resourceVersion, 1, label);
    expect(first?.type).toBe('ADDED');
  });
});
