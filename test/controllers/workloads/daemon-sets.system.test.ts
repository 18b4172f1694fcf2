import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { TestCluster } from '@orrery/testing';
import { exerciseStatusConditions } from '../../support/api-operations.ts';
import { eventually } from '../../support/eventually.ts';
import { startQuietCluster } from '../../support/quiet-cluster.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import type { ReadObject } from '../../support/test-namespace.ts';
import { otherImage, podTemplate, WorkloadRequests, workloadImage } from '../../support/workload-requests.ts';

const name = 'log-shipper';

describe('daemon sets', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startQuietCluster({ nodes: 2, https: true });
  });
  afterAll(() => cluster.close());

  const allNodes = ['node-1', 'node-2'];
  /** In a namespace of the same name. */
  const createIn = async (namespace: string, pod: object = {}) => {
    const work = await WorkloadRequests.in(cluster, namespace);
    const labels = { agent: namespace };
    const template = podTemplate('shipper', labels);
    const spec = {
      selector: { matchLabels: labels },
      template: { ...template, spec: { ...template.spec, ...pod } },
    };
    return { work, labels, set: await work.daemonSets.create({ metadata: { name, labels }, spec }) };
  };
  const podsOf = async (work: WorkloadRequests): Promise<ReadObject[]> => (await work.pods.list()).items;
  const uidsOf = async (work: WorkloadRequests) => (await podsOf(work)).map(({ metadata }) => metadata.uid);
  /** Waits until one pod of the newest template runs on each of these nodes and on no other, and the status says so. */
  const runsOn = async (work: WorkloadRequests, nodes: readonly string[]) => {
    const count = nodes.length;
    await work.until(work.daemonSets, name, ({ metadata, status }) => {
      const { desiredNumberScheduled, numberAvailable = 0, updatedNumberScheduled = 0, observedGeneration } = status;
      const isSeen = observedGeneration === metadata.generation;
      return isSeen && [desiredNumberScheduled, numberAvailable, updatedNumberScheduled].every((one) => one === count);
    });
    const pods = await work.readyPods({ agent: work.namespace.name }, count);
    expect(pods.map(({ spec }) => spec.nodeName).sort()).toEqual(nodes);
  };
  const setImage = (work: WorkloadRequests, image: string) =>
    work.daemonSets.strategicPatch(name, {
      spec: { template: { spec: { containers: [{ name: 'shipper', image }] } } },
    });
  const imagesOf = (pods: readonly ReadObject[]) => pods.map(({ spec }) => spec.containers[0].image);
  /** The newest revision; all pods are of it. */
  const currentRevision = async (work: WorkloadRequests): Promise<number> => {
    const revisions: ReadObject[] = (await work.revisions.list()).items;
    const newest = revisions.reduce((one, other) => (other.revision > one.revision ? other : one));
    const hash = 'controller-revision-hash';
    for (const { metadata } of await podsOf(work)) expect(metadata.labels[hash]).toBe(newest.metadata.labels[hash]);
    return newest.revision;
  };

  it('keep one pod on each node, also after a pod is deleted', async () => {
    const { work } = await createIn('every-node');
    await runsOn(work, allNodes);
    const [pod] = await podsOf(work);
    await work.pods.delete(pod?.metadata.name);
    await eventually(cluster, () => work.pods.isGone(pod?.metadata.name));
    await runsOn(work, allNodes);
  });

  it('add and remove pods as node labels and their nodeSelector change', async () => {
    const nodes = new ResourceRequests(cluster, '/api/v1/nodes');
    const moveTo = (pool: string | null) => nodes.patch('node-1', { metadata: { labels: { pool } } });
    const { work } = await createIn('selected-nodes', { nodeSelector: { pool: 'edge' } });
    await runsOn(work, []);
    await moveTo('edge');
    await runsOn(work, ['node-1']);
    await moveTo('core');
    await runsOn(work, []);
    const template = { spec: { nodeSelector: { pool: 'core' } } };
    await work.daemonSets.strategicPatch(name, { spec: { template, updateStrategy: { type: 'RollingUpdate' } } });
    await runsOn(work, ['node-1']);
    await moveTo(null);
  });

  it('delete a pod in phase Failed and cover its node again', async () => {
    const { work } = await createIn('failed-daemon');
    await runsOn(work, allNodes);
    const [pod] = await podsOf(work);
    await work.pods.patch(`${pod?.metadata.name}/status`, { status: { phase: 'Failed' } });
    await eventually(cluster, () => work.pods.isGone(pod?.metadata.name));
    await runsOn(work, allNodes);
  });

  it('label all pods with the hash of revision 2 after an image change', async () => {
    const { work } = await createIn('updated-daemon');
    await runsOn(work, allNodes);
    expect(await currentRevision(work)).toBe(1);
    await setImage(work, otherImage);
    await runsOn(work, allNodes);
    expect(imagesOf(await podsOf(work))).toEqual([otherImage, otherImage]);
    expect(await currentRevision(work)).toBe(2);
  });

  it('stall at one node on an unpullable image, and keep the other pod when it is reverted', async () => {
    const { work } = await createIn('daemon-rollback');
    await runsOn(work, allNodes);
    const before = await uidsOf(work);
    // An image that cannot be pulled keeps the rollout in its middle.
    await setImage(work, 'does-not-exist/shop:3');
    await eventually(cluster, async () => imagesOf(await podsOf(work)).includes('does-not-exist/shop:3'));
    const kept = (await uidsOf(work)).filter((uid) => before.includes(uid));
    expect(kept).toHaveLength(1);
    await setImage(work, workloadImage);
    await runsOn(work, allNodes);
    expect(imagesOf(await podsOf(work))).toEqual([workloadImage, workloadImage]);
    expect(await uidsOf(work)).toEqual(expect.arrayContaining(kept));
  });

  it('leave the cluster-wide list when deleted by label', async () => {
    const { work } = await createIn('daemon-collection');
    const everywhere = new ResourceRequests(cluster, '/apis/apps/v1/daemonsets');
    const label = 'labelSelector=agent=daemon-collection';
    await runsOn(work, allNodes);
    expect((await everywhere.list(label)).items).toHaveLength(1);
    await work.daemonSets.deleteCollection(label);
    expect((await everywhere.list(label)).items).toEqual([]);
  });

  it('show watchers the conditions that clients write to /status', async () => {
    const { work } = await createIn('daemon-status');
    await runsOn(work, allNodes);
    await exerciseStatusConditions(work.daemonSets, name, 'labelSelector=agent=daemon-status');
  });

  it('own their revisions, and number the next one after a revision that a client added', async () => {
    const { work, labels, set } = await createIn('revisions');
    const everywhere = new ResourceRequests(cluster, '/apis/apps/v1/controllerrevisions');
    const list = async (): Promise<ReadObject[]> => (await everywhere.list('labelSelector=agent=revisions')).items;
    await runsOn(work, allNodes);
    const [initial] = await list();
    const { metadata, data } = initial;
    expect([metadata.ownerReferences[0].uid, initial.revision]).toEqual([set.metadata.uid, 1]);
    const patched = await work.revisions.strategicPatch(metadata.name, { metadata: { labels: { review: 'pending' } } });
    expect(patched.metadata.labels.review).toBe('pending');

    const { ownerReferences } = metadata;
    await work.revisions.create({ metadata: { name: 'restored', labels, ownerReferences }, data, revision: 6 });
    expect(await list()).toHaveLength(2);
    await work.revisions.delete(metadata.name);
    await eventually(cluster, async () => (await list()).length === 1);
    const updated = await work.revisions.update('restored', (revision) => {
      revision.metadata.labels.review = 'rejected';
    });
    expect(updated.metadata.labels.review).toBe('rejected');

    await work.daemonSets.strategicPatch(name, {
      spec: { template: { spec: { enableServiceLinks: false } } },
    });
    await eventually(cluster, async () => (await list()).length === 2);
    await work.revisions.deleteCollection('labelSelector=review=rejected');
    await eventually(cluster, async () => (await list()).length === 1);
    expect((await list())[0]?.revision).toBe(7);
  });
});
