import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { ControllerRevision, DaemonSet, type Draft, Node, Pod, ServiceAccount } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';

const key = { namespace: 'default', name: 'agent' };
const labels = { app: 'agent' };

function agent(template: object = {}, spec: Partial<DaemonSet['spec']> = {}): Draft<DaemonSet> {
  const containers = [{ name: 'main', image: 'agent:1' }];
  const whole = { metadata: { labels }, spec: { containers, ...template } } as unknown as DaemonSet['spec']['template'];
  return { metadata: key, spec: { selector: { matchLabels: labels }, template: whole, ...spec } };
}

describe('daemon sets', () => {
  let cluster: TestCluster;
  beforeEach(async () => {
    cluster = await startQuietCluster({ nodes: 3, patience: '30s' });
    const account = { namespace: 'default', name: 'default' };
    await cluster.waitFor(ServiceAccount, account, (found) => found !== undefined);
  });
  afterEach(() => cluster.close());

  const create = (draft: Draft<DaemonSet>) => cluster.settle(cluster.api.create(DaemonSet, draft));
  const patch = (spec: object) =>
    cluster.settle(cluster.api.patch(DaemonSet, key, { type: 'strategic', body: { spec } }));
  const pods = async () => (await cluster.settle(cluster.api.list(Pod, { namespace: 'default' }))).items;
  const nodes = async () => (await pods()).map(({ spec }) => spec.nodeName).sort();
  const settled = (count: number) =>
    cluster.waitFor(DaemonSet, key, (set) => {
      const {
        observedGeneration,
        desiredNumberScheduled,
        numberAvailable = 0,
        updatedNumberScheduled = 0,
      } = set?.status ?? ({} as DaemonSet['status']);
      return (
        observedGeneration === set?.metadata.generation &&
        [desiredNumberScheduled, numberAvailable, updatedNumberScheduled].every((number) => number === count)
      );
    });
  const label = (name: string, value: string | null) =>
    cluster.settle(
      cluster.api.patch(
        Node,
        { namespace: '', name },
        { type: 'merge', body: { metadata: { labels: { disk: value } } } },
      ),
    );

  it('runs a pod on each node, and follows labels and taints', async () => {
    await create(agent());
    await settled(3);
    expect(await nodes()).toEqual(['node-1', 'node-2', 'node-3']);

    await patch({ template: { spec: { nodeSelector: { disk: 'fast' } } } });
    await settled(0);
    await label('node-2', 'fast');
    await settled(1);
    await cluster.waitForAll(Pod, (all) => all.length === 1 && all[0]?.spec.nodeName === 'node-2');
    await label('node-2', null);
    await settled(0);
    await cluster.waitForAll(Pod, (all) => all.length === 0);
  });

  it('stays on a node that takes no new pods, and comes to one that is closed for others', async () => {
    const taints = [{ key: 'example.com/full', effect: 'NoSchedule' }];
    const taint = (name: string, spec: object) =>
      cluster.settle(cluster.api.patch(Node, { namespace: '', name }, { type: 'merge', body: { spec } }));
    await taint('node-1', { taints });
    await taint('node-2', { unschedulable: true });
    await create(agent());
    await settled(2);
    expect(await nodes()).toEqual(['node-2', 'node-3']);
    await taint('node-3', { taints });
    // The taint alone starts no sync.
    await patch({ revisionHistoryLimit: 5 });
    await cluster.waitFor(DaemonSet, key, (set) => set?.status.numberMisscheduled === 1);
    expect(await nodes()).toEqual(['node-2', 'node-3']);
  });

  it.each([
    [{ maxUnavailable: 1, maxSurge: 0 }, 3, 2],
    [{ maxUnavailable: 0, maxSurge: 1 }, 4, 3],
  ])('replaces its pods within %j', async (rollingUpdate, most, least) => {
    await create(agent({}, { updateStrategy: { type: 'RollingUpdate', rollingUpdate } }));
    await settled(3);
    const seen: number[] = [];
    const available: number[] = [];
    await patch({ template: { spec: { containers: [{ name: 'main', image: 'agent:2' }] } } });
    await cluster.waitForAll(Pod, (all) => {
      const staying = all.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
      seen.push(staying.length);
      const isReady = (pod: Pod) =>
        pod.status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True');
      available.push(staying.filter(isReady).length);
      return all.length === 3 && all.every((pod) => pod.spec.containers[0]?.image === 'agent:2' && isReady(pod));
    });
    expect(Math.max(...seen)).toBeLessThanOrEqual(most);
    expect(Math.min(...available)).toBeGreaterThanOrEqual(least);
    await settled(3);
    const revisions = await cluster.settle(cluster.api.list(ControllerRevision, { namespace: 'default' }));
    expect(revisions.items.map(({ revision }) => revision).sort()).toEqual([1, 2]);
    for (const { data } of revisions.items)
      expect(JSON.stringify(data)).toMatch(/^{"spec":{"template":{"\$patch":"replace","metadata":/);
  });

  it('replaces a failed pod at once, and the next one after a pause', async () => {
    await create(agent());
    await settled(3);
    const fail = async () => {
      const pod = (await pods()).find(({ spec }) => spec.nodeName === 'node-1');
      if (pod === undefined) throw new Error('there is no pod');
      await cluster.settle(cluster.api.updateStatus(Pod, { ...pod, status: { ...pod.status, phase: 'Failed' } }));
      const failedAt = cluster.time.now();
      await cluster.waitForAll(Pod, (all) => all.every(({ metadata }) => metadata.uid !== pod.metadata.uid));
      await settled(3);
      return cluster.time.now() - failedAt;
    };
    const first = await fail();
    expect(await fail()).toBeGreaterThan(first);
  });
});
