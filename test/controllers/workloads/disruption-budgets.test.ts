import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { eventually } from '../../support/eventually.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import type { ReadObject } from '../../support/test-namespace.ts';
import { podTemplate, WorkloadRequests, workload } from '../../support/workload-requests.ts';

const labels = { app: 'broker' };

describe('disruption budgets', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster();
  });
  afterAll(() => cluster.close());

  const budgetsOf = (work: WorkloadRequests) =>
    new ResourceRequests(cluster, work.namespace.path('policy/v1/poddisruptionbudgets'));
  const budget = (minAvailable: number | string, name = 'quorum', own: object = {}) => ({
    metadata: { name, labels: own },
    spec: { minAvailable, selector: { matchLabels: labels } },
  });
  const createPods = async (work: WorkloadRequests, count: number) => {
    for (let index = 0; index < count; index += 1) {
      const { spec } = podTemplate('broker', labels);
      await work.pods.create({ metadata: { name: `broker-${index}`, labels }, spec });
    }
  };
  const isProcessed = ({ metadata, status }: ReadObject) => (status.observedGeneration ?? 0) >= metadata.generation;
  const observed = (work: WorkloadRequests, name = 'quorum') => work.until(budgetsOf(work), name, isProcessed);
  const evict = async (work: WorkloadRequests, name: string) =>
    (await work.pods.answer('POST', `${name}/eviction`, { metadata: { name } })).status;

  it('report each change of a percentage in observedGeneration, and can be deleted', async () => {
    const work = await WorkloadRequests.in(cluster, 'pdb-create');
    const budgets = budgetsOf(work);
    await budgets.create(budget('40%'));
    await observed(work);
    await budgets.update('quorum', ({ spec }) => {
      spec.minAvailable = '75%';
    });
    await observed(work);
    const patched = await budgets.strategicPatch('quorum', { spec: { minAvailable: '60%' } });
    expect(patched.spec.minAvailable).toBe('60%');
    await observed(work);
    await budgets.delete('quorum');
    expect(await budgets.isGone('quorum')).toBe(true);
  });

  it('allow disruptions once more pods are ready than minAvailable', async () => {
    const work = await WorkloadRequests.in(cluster, 'pdb-status');
    await budgetsOf(work).create(budget(1));
    await createPods(work, 2);
    await work.readyPods(labels, 2);
    await work.until(budgetsOf(work), 'quorum', ({ status }) => status.disruptionsAllowed > 0);
  });

  it('gain an entry in disruptedPods by PUT, and lose it by a null in a merge patch', async () => {
    const work = await WorkloadRequests.in(cluster, 'pdb-write-status');
    const budgets = budgetsOf(work);
    await createPods(work, 1);
    await work.readyPods(labels, 1);
    await budgets.create(budget(1));
    await observed(work);
    const disruptedPods = { 'broker-0': '2026-01-01T00:00:00Z' };
    const updated = await budgets.update('quorum/status', ({ status }) => {
      status.disruptedPods = disruptedPods;
    });
    expect(updated.status.disruptedPods).toEqual(disruptedPods);
    const patched = await budgets.patch('quorum/status', { status: { disruptedPods: { 'broker-0': null } } });
    expect(patched.status.disruptedPods?.['broker-0']).toBeUndefined();
  });

  it('are listed by namespace and name, and deleted by label in one namespace only', async () => {
    const first = await WorkloadRequests.in(cluster, 'pdb-first');
    const second = await WorkloadRequests.in(cluster, 'pdb-second');
    const special = { team: 'messaging' };
    await budgetsOf(first).create(budget(1, 'quorum', special));
    await budgetsOf(first).create(budget('25%', 'reserve', special));
    await budgetsOf(second).create(budget('40%', 'quorum', special));
    const everywhere = new ResourceRequests(cluster, '/apis/policy/v1/poddisruptionbudgets');
    const label = 'labelSelector=team=messaging';
    const addresses = async (requests: ResourceRequests) =>
      (await requests.list(label)).items.map(({ metadata }: ReadObject) => `${metadata.namespace}/${metadata.name}`);
    expect(await addresses(everywhere)).toEqual(['pdb-first/quorum', 'pdb-first/reserve', 'pdb-second/quorum']);
    expect(await addresses(budgetsOf(first))).toEqual(['pdb-first/quorum', 'pdb-first/reserve']);
    await budgetsOf(first).deleteCollection(label);
    expect(await addresses(everywhere)).toEqual(['pdb-second/quorum']);
  });

  it('turn an eviction into 429 exactly while they have no pod to spare', async () => {
    const work = await WorkloadRequests.in(cluster, 'pdb-evict');
    const budgets = budgetsOf(work);
    await work.replicaSets.create(workload('broker', 2, labels));
    const [first, second] = await work.readyPods(labels, 2);
    await budgets.create(budget(2));
    await observed(work);
    expect(await evict(work, first.metadata.name)).toBe(429);

    await budgets.update('quorum', ({ spec }) => {
      spec.minAvailable = 1;
    });
    await work.until(budgets, 'quorum', ({ status }) => status.disruptionsAllowed > 0);
    expect(await evict(work, first.metadata.name)).toBe(201);
    await eventually(cluster, () => work.pods.isGone(first.metadata.name));
    await work.readyPods(labels, 2);

    await budgets.strategicPatch('quorum', { spec: { minAvailable: 2 } });
    await work.until(budgets, 'quorum', (one) => isProcessed(one) && one.status.disruptionsAllowed === 0);
    expect(await evict(work, second.metadata.name)).toBe(429);
    await budgets.delete('quorum');
    expect(await evict(work, second.metadata.name)).toBe(201);
  });
});
