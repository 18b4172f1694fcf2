import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { TestNamespace } from '../../support/test-namespace.ts';
import { podWith, TestQuota, usualLimits } from '../../support/test-quota.ts';

const template = {
  metadata: { labels: { app: 'shop' } },
  spec: { containers: [{ name: 'app', image: 'registry.test/shop:1' }] },
};

describe('a resource quota', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster();
  });
  afterAll(() => cluster.close());

  it('counts itself', async () => {
    const namespace = await TestNamespace.create(cluster, 'itself');
    const quota = await TestQuota.create(cluster, namespace);
    await quota.untilUsed({ resourcequotas: '1' });
  });

  it('counts Services and node ports, and denies a LoadBalancer when no node port is left', async () => {
    const namespace = await TestNamespace.create(cluster, 'service');
    const quota = await TestQuota.create(cluster, namespace);
    await quota.untilUsed({ resourcequotas: '1' });
    const service = (name: string, type: string, allocateLoadBalancerNodePorts?: boolean) => ({
      metadata: { name },
      spec: { type, ports: [{ port: 80, targetPort: 80 }], allocateLoadBalancerNodePorts },
    });
    await namespace.create('services', service('internal', 'ClusterIP'));
    await namespace.create('services', service('admin', 'NodePort'));
    const balanced = await namespace.request('POST', 'services', service('public', 'LoadBalancer', true));
    expect(balanced).toMatchObject({ status: 403, body: { reason: 'Forbidden' } });
    await quota.untilUsed({ resourcequotas: '1', services: '2', 'services.nodeports': '1' });
    await namespace.delete('services/internal');
    await namespace.delete('services/admin');
    await quota.untilUsed({ resourcequotas: '1', services: '0', 'services.nodeports': '0' });
  });

  it('counts a Secret until it is deleted', async () => {
    const namespace = await TestNamespace.create(cluster, 'secret');
    const found = (await namespace.get('secrets')).items.length;
    const quota = await TestQuota.create(cluster, namespace, { hard: { ...usualLimits, secrets: `${found + 1}` } });
    await quota.untilUsed({ resourcequotas: '1', secrets: `${found}` });
    await namespace.create('secrets', { metadata: { name: 'login' }, data: { user: 'YWRh' } });
    await quota.untilUsed({ secrets: `${found + 1}` });
    await namespace.delete('secrets/login');
    await quota.untilUsed({ secrets: `${found}` });
  });

  it('sums the requests of pods, denies what exceeds the rest, and frees them on deletion', async () => {
    const namespace = await TestNamespace.create(cluster, 'pod');
    const quota = await TestQuota.create(cluster, namespace);
    await quota.untilUsed({ resourcequotas: '1' });

    const requests = { cpu: '1200m', memory: '640Mi', 'ephemeral-storage': '3Gi', 'lab.test/fpga': '4' };
    const limits = { 'lab.test/fpga': '4' };
    await namespace.create('pods', podWith('encoder', requests, limits));
    const used = {
      resourcequotas: '1',
      pods: '1',
      cpu: '1200m',
      memory: '640Mi',
      'ephemeral-storage': '3Gi',
      'requests.lab.test/fpga': '4',
    };
    await quota.untilUsed(used);

    const tooMuch = podWith('compiler', { cpu: '1900m', memory: '64Mi' });
    expect((await namespace.request('POST', 'pods', tooMuch)).status).toBe(403);
    const tooManyDevices = podWith('second-encoder', { ...requests, memory: '64Mi' }, limits);
    expect((await namespace.request('POST', 'pods', tooManyDevices)).status).toBe(403);

    const pod = await namespace.get('pods/encoder');
    pod.spec.containers[0].resources.requests = { cpu: '250m', memory: '64Mi', 'ephemeral-storage': '1Gi' };
    expect((await namespace.request('PUT', 'pods/encoder', pod)).status).toBe(422);
    await quota.untilUsed(used);

    await namespace.delete('pods/encoder', { gracePeriodSeconds: 0 });
    await quota.untilUsed({
      resourcequotas: '1',
      pods: '0',
      cpu: '0',
      memory: '0',
      'ephemeral-storage': '0',
      'requests.lab.test/fpga': '0',
    });
  });

  it('counts a ConfigMap on top of those that the namespace already had', async () => {
    const namespace = await TestNamespace.create(cluster, 'config-map');
    await cluster.time.advance('15s');
    const found = (await namespace.get('configmaps')).items.length;
    const hard = { ...usualLimits, configmaps: `${found + 1}` };
    const quota = await TestQuota.create(cluster, namespace, { hard });
    await quota.untilUsed({ resourcequotas: '1', configmaps: `${found}` });
    await namespace.create('configmaps', { metadata: { name: 'prices' }, data: { currency: 'EUR' } });
    await quota.untilUsed({ resourcequotas: '1', configmaps: `${found + 1}` });
    await namespace.delete('configmaps/prices');
    await quota.untilUsed({ configmaps: `${found}` });
  });

  it('counts a ReplicationController that has no replicas', async () => {
    const namespace = await TestNamespace.create(cluster, 'replication-controller');
    const quota = await TestQuota.create(cluster, namespace);
    await quota.untilUsed({ resourcequotas: '1', replicationcontrollers: '0' });
    await namespace.create('replicationcontrollers', {
      metadata: { name: 'shop' },
      spec: { replicas: 0, selector: { app: 'shop' }, template },
    });
    await quota.untilUsed({ replicationcontrollers: '1' });
    await namespace.delete('replicationcontrollers/shop', { propagationPolicy: 'Background' });
    await quota.untilUsed({ replicationcontrollers: '0' });
  });

  it('counts ReplicaSets under count/replicasets.apps', async () => {
    const namespace = await TestNamespace.create(cluster, 'replica-set');
    const quota = await TestQuota.create(cluster, namespace);
    await quota.untilUsed({ resourcequotas: '1', 'count/replicasets.apps': '0' });
    await namespace.create('apps/v1/replicasets', {
      metadata: { name: 'shop' },
      spec: { replicas: 0, selector: { matchLabels: { app: 'shop' } }, template },
    });
    await quota.untilUsed({ 'count/replicasets.apps': '1' });
    await namespace.delete('apps/v1/replicasets/shop');
    await quota.untilUsed({ 'count/replicasets.apps': '0' });
  });
});
