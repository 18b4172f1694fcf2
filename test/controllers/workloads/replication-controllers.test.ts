import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { eventually } from '../../support/eventually.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import type { ReadObject } from '../../support/test-namespace.ts';
import { podTemplate, replicationController, WorkloadRequests } from '../../support/workload-requests.ts';

describe('replication controllers', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ https: true });
  });
  afterAll(() => cluster.close());

  it('are named in the ownerReferences of the pod that they start', async () => {
    const work = await WorkloadRequests.in(cluster, 'rc-basic');
    await work.controllers.create(replicationController('mailer', 1, { app: 'mailer' }));
    const [pod] = await work.readyPods({ app: 'mailer' }, 1);
    expect(pod.metadata.ownerReferences).toMatchObject([{ kind: 'ReplicationController' }]);
  });

  it('become the controller of a bare pod that was there before them', async () => {
    const work = await WorkloadRequests.in(cluster, 'rc-adopt');
    const name = 'stray';
    const template = podTemplate(name, { name });
    await work.pods.create({ ...template, metadata: { name, labels: { name } } });
    const owner = await work.controllers.create(replicationController(name, 1, { name }));
    await work.until(
      work.pods,
      name,
      ({ metadata }) =>
        metadata.ownerReferences?.[0]?.uid === owner.metadata.uid && metadata.ownerReferences[0].controller,
    );
  });

  it('drop their ownerReference from a relabelled pod', async () => {
    const work = await WorkloadRequests.in(cluster, 'rc-release');
    const labels = { name: 'indexer' };
    await work.controllers.create(replicationController('indexer', 1, labels));
    const [pod] = await work.readyPods(labels, 1);
    await work.pods.strategicPatch(pod.metadata.name, { metadata: { labels: { name: 'quarantined' } } });
    await work.until(work.pods, pod.metadata.name, ({ metadata }) => metadata.ownerReferences === undefined);
  });

  it('report ReplicaFailure until their size fits the ResourceQuota', async () => {
    const work = await WorkloadRequests.in(cluster, 'rc-quota');
    const name = 'crawler';
    const failure = ({ status }: ReadObject) =>
      status.conditions?.find(({ type }: ReadObject) => type === 'ReplicaFailure');
    const quotas = new ResourceRequests(cluster, work.namespace.path('resourcequotas'));
    await quotas.create({ metadata: { name }, spec: { hard: { pods: '1' } } });
    await work.until(quotas, name, ({ status }) => status.hard?.pods === '1');
    await work.controllers.create(replicationController(name, 4, { name }));
    await work.until(work.controllers, name, (controller) => failure(controller) !== undefined);
    await work.controllers.update(name, ({ spec }) => {
      spec.replicas = 1;
    });
    await work.until(work.controllers, name, (controller) => failure(controller) === undefined);
  });

  it('show their pod count in /scale, and grow when it is written', async () => {
    const work = await WorkloadRequests.in(cluster, 'rc-scale');
    const name = 'resizer';
    await work.controllers.create(replicationController(name, 1, { name }));
    await work.until(work.controllers, name, ({ status }) => status.replicas === 1);
    expect((await work.controllers.get(`${name}/scale`)).status.replicas).toBe(1);
    await work.controllers.update(`${name}/scale`, ({ spec }) => {
      spec.replicas = 3;
    });
    await work.until(work.controllers, name, ({ status }) => status.replicas === 3);
  });

  it('correct a readyReplicas that a client overwrote, and are watched, listed and deleted by label', async () => {
    const work = await WorkloadRequests.in(cluster, 'rc-lifecycle');
    const everywhere = new ResourceRequests(cluster, '/api/v1/replicationcontrollers');
    const name = 'notifier';
    const label = 'labelSelector=team=sales';
    const { metadata } = await work.controllers.list(label);
    await work.controllers.create(replicationController(name, 1, { team: 'sales' }));
    await work.until(work.controllers, name, ({ status }) => status.readyReplicas === 1);
    const [added] = await work.controllers.watchedSince(metadata.resourceVersion, 1, label);
    expect(added?.type).toBe('ADDED');

    const labelled = { metadata: { labels: { track: 'beta' } } };
    expect((await work.controllers.strategicPatch(name, labelled)).metadata.labels.track).toBe('beta');
    await work.controllers.strategicPatch(`${name}/status`, { status: { readyReplicas: 0, availableReplicas: 0 } });
    expect((await work.controllers.get(`${name}/status`)).metadata.name).toBe(name);
    await work.controllers.patch(`${name}/scale`, { spec: { replicas: 3 } });
    await work.until(work.controllers, name, ({ spec, status }) => spec.replicas === 3 && status.readyReplicas === 3);

    await work.controllers.update(`${name}/status`, ({ status }) => {
      status.readyReplicas = 1;
      status.availableReplicas = 1;
    });
    await work.until(work.controllers, name, ({ status }) => status.readyReplicas === 3);
    const found = (await everywhere.list(label)).items;
    expect(found).toMatchObject([{ metadata: { name, labels: { track: 'beta' } } }]);
    await work.controllers.deleteCollection(label);
    await eventually(cluster, async () => (await work.controllers.list(label)).items.length === 0);
  });
});
