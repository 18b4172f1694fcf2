import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { eventually } from '../../support/eventually.ts';
import { exchange } from '../../support/https-exchange.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import type { ReadObject } from '../../support/test-namespace.ts';
import { otherImage, podTemplate, WorkloadRequests, workload } from '../../support/workload-requests.ts';

describe('replica sets', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ https: true });
  });
  afterAll(() => cluster.close());

  const labels = { app: 'shop' };
  const isReplicated = ({ spec, status }: ReadObject) => status.readyReplicas === spec.replicas;

  it('start a pod that becomes ready and whose log can be read', async () => {
    const work = await WorkloadRequests.in(cluster, 'rs-basic');
    await work.replicaSets.create(workload('storefront', 1, labels));
    const [pod] = await work.readyPods(labels, 1);
    const path = work.namespace.path(`pods/${pod.metadata.name}/log`);
    const { status } = await exchange({ port: cluster.apiPort ?? 0, certificates: cluster.certificates }, path);
    expect(status).toBe(200);
  });

  it('control a bare pod for as long as its labels fit their selector', async () => {
    const work = await WorkloadRequests.in(cluster, 'rs-adopt');
    const name = 'stray';
    await work.pods.create({ ...podTemplate(name, {}), metadata: { name, labels: { name } } });
    const owner = await work.replicaSets.create(workload(name, 1, { name }));
    const owners = async () => (await work.pods.get(name)).metadata.ownerReferences ?? [];
    await eventually(cluster, async () => (await owners())[0]?.uid === owner.metadata.uid);
    expect(await owners()).toMatchObject([{ controller: true }]);
    await work.pods.strategicPatch(name, { metadata: { labels: { name: 'quarantined' } } });
    await eventually(cluster, async () => (await owners()).length === 0);
  });

  it('run as many pods as an unconditional PUT or a PATCH of /scale requests', async () => {
    const work = await WorkloadRequests.in(cluster, 'rs-scale');
    const name = 'cart';
    await work.replicaSets.create(workload(name, 1, labels));
    await work.readyPods(labels, 1);
    const scale = await work.replicaSets.get(`${name}/scale`);
    expect(scale.spec.replicas).toBe(1);
    const wanted = { ...scale, metadata: { ...scale.metadata, resourceVersion: '' }, spec: { replicas: 5 } };
    expect((await work.replicaSets.replace(`${name}/scale`, wanted)).spec.replicas).toBe(5);
    expect((await work.replicaSets.get(name)).spec.replicas).toBe(5);
    await work.replicaSets.strategicPatch(`${name}/scale`, { spec: { replicas: 3 } });
    expect((await work.replicaSets.get(name)).spec.replicas).toBe(3);
    await work.readyPods(labels, 3);
  });

  it('grow by a PUT, and again by a patch that also changes label and image', async () => {
    const work = await WorkloadRequests.in(cluster, 'rs-patch');
    const name = 'cart';
    await work.replicaSets.create(workload(name, 1, labels));
    await work.readyPods(labels, 1);
    await work.replicaSets.update(name, ({ spec }) => {
      spec.replicas = 2;
    });
    await work.readyPods(labels, 2);
    await work.replicaSets.strategicPatch(name, {
      metadata: { labels: { track: 'beta' } },
      spec: { replicas: 3, template: { spec: { containers: [{ name, image: otherImage }] } } },
    });
    await work.until(work.replicaSets, name, isReplicated);
    const patched = await work.replicaSets.get(name);
    expect(patched.metadata.labels.track).toBe('beta');
    expect(patched.status.readyReplicas).toBe(3);
    expect(patched.spec.template.spec.containers[0].image).toBe(otherImage);
  });

  it('leave the cluster-wide list when deleted by label', async () => {
    const work = await WorkloadRequests.in(cluster, 'rs-collection');
    const everywhere = new ResourceRequests(cluster, '/apis/apps/v1/replicasets');
    await work.replicaSets.create(workload('cart', 2, { team: 'sales' }));
    await work.readyPods({ team: 'sales' }, 2);
    expect((await everywhere.list('labelSelector=team=sales')).items).toHaveLength(1);
    await work.replicaSets.deleteCollection('labelSelector=team=sales');
    expect((await everywhere.list('labelSelector=team=sales')).items).toEqual([]);
  });

  it('show watchers the conditions that clients write to /status', async () => {
    const work = await WorkloadRequests.in(cluster, 'rs-status');
    const name = 'cart';
    const label = 'labelSelector=team=content';
    await work.replicaSets.create(workload(name, 1, { team: 'content' }));
    await work.readyPods({ team: 'content' }, 1);
    await work.until(work.replicaSets, name, isReplicated);
    const { metadata } = await work.replicaSets.list(label);
    expect((await work.replicaSets.get(`${name}/status`)).status.replicas).toBe(1);
    const condition = { type: 'Scanned', status: 'True', reason: 'NoFindings', message: '12 layers checked' };
    const updated = await work.replicaSets.update(`${name}/status`, ({ status }) => {
      status.conditions = [...(status.conditions ?? []), condition];
    });
    expect(updated.status.conditions).toContainEqual(expect.objectContaining(condition));
    await work.replicaSets.strategicPatch(`${name}/status`, {
      status: { conditions: [{ type: 'Approved', status: 'True' }] },
    });
    const events = await work.replicaSets.watchedSince(metadata.resourceVersion, 2, label);
    const typesOf = ({ object }: { object: ReadObject }) =>
      object.status.conditions.map(({ type }: ReadObject) => type);
    expect(events[0] && typesOf(events[0])).toContain('Scanned');
    expect(events[1] && typesOf(events[1])).toContain('Approved');
  });
});
