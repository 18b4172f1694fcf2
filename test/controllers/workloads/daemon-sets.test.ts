import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { exerciseStatusConditions } from '../../support/api-operations.ts';
import { eventually } from '../../support/eventually.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import type { ReadObject } from '../../support/test-namespace.ts';
import { podTemplate, WorkloadRequests, workloadImage } from '../../support/workload-requests.ts';

const otherImage = 'registry.k8s.io/e2e-test-images/agnhost:2.53';
const name = 'daemon-set';

describe('daemon sets', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ nodes: 2, https: true });
  });
  afterAll(() => cluster.close());

  const allNodes = ['node-1', 'node-2'];
  /** In a namespace of the same name. */
  const createIn = async (namespace: string, pod: object = {}) => {
    const work = await WorkloadRequests.in(cluster, namespace);
    const labels = { 'daemonset-name': namespace };
    const template = podTemplate('app', labels);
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
    const pods = await work.readyPods({ 'daemonset-name': work.namespace.name }, count);
    expect(pods.map(({ spec }) => spec.nodeName).sort()).toEqual(nodes);
  };
  const setImage = (work: WorkloadRequests, image: string) =>
    work.daemonSets.strategicPatch(name, { spec: { template: { spec: { containers: [{ name: 'app', image }] } } } });
  const imagesOf = (pods: readonly ReadObject[]) => pods.map(({ spec }) => spec.containers[0].image);
  /** The newest revision; all pods are of it. */
  const currentRevision = async (work: WorkloadRequests): Promise<number> => {
    const revisions: ReadObject[] = (await work.revisions.list()).items;
    const newest = revisions.reduce((one, other) => (other.revision > one.revision ? other : one));
    const hash = 'controller-revision-hash';
    for (const { metadata } of await podsOf(work)) expect(metadata.labels[hash]).toBe(newest.metadata.labels[hash]);
    return newest.revision;
  };

  it('[sig-apps] Daemon set [Serial] should run and stop simple daemon', async () => {
    const { work } = await createIn('simple-daemon');
    await runsOn(work, allNodes);
    const [pod] = await podsOf(work);
    await work.pods.delete(pod?.metadata.name);
    await eventually(cluster, () => work.pods.isGone(pod?.metadata.name));
    await runsOn(work, allNodes);
  });

  it('[sig-apps] Daemon set [Serial] should run and stop complex daemon', async () => {
    const nodes = new ResourceRequests(cluster, '/api/v1/nodes');
    const paint = (color: string | null) => nodes.patch('node-1', { metadata: { labels: { color } } });
    const { work } = await createIn('complex-daemon', { nodeSelector: { color: 'blue' } });
    await runsOn(work, []);
    await paint('blue');
    await runsOn(work, ['node-1']);
    await paint('green');
    await runsOn(work, []);
    const template = { spec: { nodeSelector: { color: 'green' } } };
    await work.daemonSets.strategicPatch(name, { spec: { template, updateStrategy: { type: 'RollingUpdate' } } });
    await runsOn(work, ['node-1']);
    await paint(null);
  });

  it('[sig-apps] Daemon set [Serial] should retry creating failed daemon pods', async () => {
    const { work } = await createIn('failed-daemon');
    await runsOn(work, allNodes);
    const [pod] = await podsOf(work);
    await work.pods.patch(`${pod?.metadata.name}/status`, { status: { phase: 'Failed' } });
    await eventually(cluster, () => work.pods.isGone(pod?.metadata.name));
    await runsOn(work, allNodes);
  });

  it('[sig-apps] Daemon set [Serial] should update pod when spec was updated and update strategy is RollingUpdate', async () => {
    const { work } = await createIn('updated-daemon');
    await runsOn(work, allNodes);
    expect(await currentRevision(work)).toBe(1);
    await setImage(work, otherImage);
    await runsOn(work, allNodes);
    expect(imagesOf(await podsOf(work))).toEqual([otherImage, otherImage]);
    expect(await currentRevision(work)).toBe(2);
  });

  it('[sig-apps] Daemon set [Serial] should rollback without unnecessary restarts', async () => {
    const { work } = await createIn('daemon-rollback');
    await runsOn(work, allNodes);
    const before = await uidsOf(work);
    // An image that cannot be pulled keeps the rollout in its middle.
    await setImage(work, 'does-not-exist/foo:1');
    await eventually(cluster, async () => imagesOf(await podsOf(work)).includes('does-not-exist/foo:1'));
    const kept = (await uidsOf(work)).filter((uid) => before.includes(uid));
    expect(kept).toHaveLength(1);
    await setImage(work, workloadImage);
    await runsOn(work, allNodes);
    expect(imagesOf(await podsOf(work))).toEqual([workloadImage, workloadImage]);
    expect(await uidsOf(work)).toEqual(expect.arrayContaining(kept));
  });

  it('[sig-apps] Daemon set [Serial] should list and delete a collection of DaemonSets', async () => {
    const { work } = await createIn('daemon-collection');
    const everywhere = new ResourceRequests(cluster, '/apis/apps/v1/daemonsets');
    const label = 'labelSelector=daemonset-name=daemon-collection';
    await runsOn(work, allNodes);
    expect((await everywhere.list(label)).items).toHaveLength(1);
    await work.daemonSets.deleteCollection(label);
    expect((await everywhere.list(label)).items).toEqual([]);
  });

  it('[sig-apps] Daemon set [Serial] should verify changes to a daemon set status', async () => {
    const { work } = await createIn('daemon-status');
    await runsOn(work, allNodes);
    await exerciseStatusConditions(work.daemonSets, name, 'labelSelector=daemonset-name=daemon-status');
  });

  it('[sig-apps] ControllerRevision [Serial] should manage the lifecycle of a ControllerRevision', async () => {
    const { work, labels, set } = await createIn('revisions');
    const everywhere = new ResourceRequests(cluster, '/apis/apps/v1/controllerrevisions');
    const list = async (): Promise<ReadObject[]> =>
      (await everywhere.list('labelSelector=daemonset-name=revisions')).items;
    await runsOn(work, allNodes);
    const [initial] = await list();
    const { metadata, data } = initial;
    expect([metadata.ownerReferences[0].uid, initial.revision]).toEqual([set.metadata.uid, 1]);
    const patched = await work.revisions.strategicPatch(metadata.name, { metadata: { labels: { e2e: 'patched' } } });
    expect(patched.metadata.labels.e2e).toBe('patched');

    const { ownerReferences } = metadata;
    await work.revisions.create({ metadata: { name: 'second', labels, ownerReferences }, data, revision: 2 });
    expect(await list()).toHaveLength(2);
    await work.revisions.delete(metadata.name);
    await eventually(cluster, async () => (await list()).length === 1);
    const updated = await work.revisions.update('second', (revision) => {
      revision.metadata.labels.e2e = 'updated';
    });
    expect(updated.metadata.labels.e2e).toBe('updated');

    await work.daemonSets.strategicPatch(name, {
      spec: { template: { spec: { terminationGracePeriodSeconds: 1 } } },
    });
    await eventually(cluster, async () => (await list()).length === 2);
    await work.revisions.deleteCollection('labelSelector=e2e=updated');
    await eventually(cluster, async () => (await list()).length === 1);
    expect((await list())[0]?.revision).toBe(3);
  });
});
