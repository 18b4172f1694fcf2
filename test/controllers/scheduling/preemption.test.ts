import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { TestCluster } from '@orrery/testing';
import { eventually } from '../../support/eventually.ts';
import { startQuietCluster } from '../../support/quiet-cluster.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import type { ReadObject } from '../../support/test-namespace.ts';
import { podTemplate, WorkloadRequests } from '../../support/workload-requests.ts';

const licences = 'shop.example/licences';

describe('preemption', () => {
  let cluster: TestCluster;
  let nodes: ResourceRequests;
  beforeEach(async () => {
    cluster = await startQuietCluster({ nodes: 2 });
    nodes = new ResourceRequests(cluster, '/api/v1/nodes');
    const classes = new ResourceRequests(cluster, '/apis/scheduling.k8s.io/v1/priorityclasses');
    for (const [name, value] of Object.entries({ batch: 20, standard: 300, interactive: 7000 })) {
      await classes.create({ metadata: { name }, value });
    }
    for (const name of ['node-1', 'node-2']) {
      const resources = { allocatable: { [licences]: '8' }, capacity: { [licences]: '8' } };
      await nodes.strategicPatch(`${name}/status`, { status: resources });
    }
  });
  afterEach(() => cluster.close());

  const asking = (count: string) => ({ requests: { [licences]: count }, limits: { [licences]: count } });
  const pod = (name: string, priorityClassName: string, count: string, spec: object = {}) => {
    const template = podTemplate(name, { name });
    const containers = template.spec.containers.map((container) => ({ ...container, resources: asking(count) }));
    return { metadata: { name, labels: { name } }, spec: { ...template.spec, priorityClassName, containers, ...spec } };
  };
  const on = (node: string) => ({ nodeSelector: { 'kubernetes.io/hostname': node } });
  const isRunning = ({ status }: ReadObject) => status.phase === 'Running';

  /** Two pods on each node that leave too little for a third; only `victim` is of low priority. */
  async function fill(work: WorkloadRequests): Promise<void> {
    const fillers = { victim: 'node-1', 'standard-1': 'node-1', 'standard-2': 'node-2', 'standard-3': 'node-2' };
    for (const [name, node] of Object.entries(fillers)) {
      await work.pods.create(pod(name, name === 'victim' ? 'batch' : 'standard', '3', on(node)));
      await work.until(work.pods, name, isRunning);
    }
  }

  async function expectOnlyVictimGone(work: WorkloadRequests): Promise<void> {
    expect(await work.pods.isGone('victim')).toBe(true);
    const { items } = await work.pods.list('labelSelector=name in (standard-1,standard-2,standard-3)');
    expect(items.filter(({ metadata }: ReadObject) => metadata.deletionTimestamp === undefined)).toHaveLength(3);
  }

  it('deletes only the pod of lowest priority, records an Event and clears the nomination', async () => {
    const work = await WorkloadRequests.in(cluster, 'one-victim');
    await fill(work);
    await work.pods.create(pod('urgent', 'interactive', '3'));
    await work.until(work.pods, 'urgent', isRunning);
    expect((await work.pods.get('urgent')).status.nominatedNodeName).toBeUndefined();
    await expectOnlyVictimGone(work);
    const events = new ResourceRequests(cluster, work.namespace.path('events'));
    await eventually(cluster, async () => {
      const { items } = await events.list('fieldSelector=involvedObject.name=victim,reason=Preempted');
      return items.length === 1 && /^Preempted by pod .* on node node-1$/.test(items[0].message);
    });
    await work.pods.deleteCollection('');
  });

  it('takes a victim from another namespace for a system-cluster-critical pod', async () => {
    const work = await WorkloadRequests.in(cluster, 'critical-preemption');
    await fill(work);
    const system = new ResourceRequests(cluster, '/api/v1/namespaces/kube-system/pods');
    await system.create(pod('resolver', 'system-cluster-critical', '3'));
    await work.until(system, 'resolver', isRunning);
    await expectOnlyVictimGone(work);
    await system.delete('resolver');
    await work.pods.deleteCollection('');
  });

  it('marks its victim with PreemptionByScheduler, and runs the preemptor once the finalizer is removed', async () => {
    const work = await WorkloadRequests.in(cluster, 'disruption-condition');
    const held = pod('held', 'batch', '5', on('node-1'));
    await work.pods.create({ ...held, metadata: { ...held.metadata, finalizers: ['shop.example/archive'] } });
    await work.until(work.pods, 'held', isRunning);
    await work.pods.create(pod('urgent', 'interactive', '6', on('node-1')));
    await work.until(work.pods, 'held', ({ metadata }) => metadata.deletionTimestamp !== undefined);
    const { status } = await work.pods.get('held');
    expect(status.conditions).toContainEqual(
      expect.objectContaining({
        type: 'DisruptionTarget',
        status: 'True',
        reason: 'PreemptionByScheduler',
        message: 'default-scheduler: preempting to accommodate a higher priority pod',
      }),
    );
    await work.pods.patch('held', { metadata: { finalizers: null } });
    await work.until(work.pods, 'urgent', isRunning);
    await work.pods.deleteCollection('');
  });

  it('takes two victims where one frees too little, and their ReplicaSets replace them', async () => {
    const work = await WorkloadRequests.in(cluster, 'two-victims');
    const replicaSet = (name: string, priorityClassName: string, count: string) => {
      const { metadata, spec } = pod(name, priorityClassName, count, on('node-1'));
      const { labels } = metadata;
      return {
        metadata: { name },
        spec: { replicas: 1, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
      };
    };
    for (const [name, priority, count] of [
      ['reports', 'batch', '2'],
      ['thumbnails', 'batch', '2'],
      ['search', 'standard', '3'],
    ] as const) {
      await work.replicaSets.create(replicaSet(name, priority, count));
      await work.readyPods({ name }, 1);
    }
    const { items: before } = await work.pods.list();
    await work.pods.create(pod('urgent', 'interactive', '5', on('node-1')));
    await work.until(work.pods, 'urgent', isRunning);
    // Those of low priority had to go and come back to wait; the other one stays.
    await eventually(cluster, async () => (await work.pods.list()).items.length === 4);
    const { items: after } = await work.pods.list();
    const kept = before.filter((old: ReadObject) =>
      after.some(({ metadata }: ReadObject) => metadata.uid === old.metadata.uid),
    );
    expect(kept.map(({ metadata }: ReadObject) => metadata.labels.name)).toEqual(['search']);
    await work.pods.deleteCollection('');
  });
});
