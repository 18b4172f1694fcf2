import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Node } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { eventually } from '../../support/eventually.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import type { ReadObject } from '../../support/test-namespace.ts';
import { workloadImage as image, WorkloadRequests } from '../../support/workload-requests.ts';

describe('the scheduler', () => {
  let cluster: TestCluster;
  let nodes: ResourceRequests;
  beforeAll(async () => {
    cluster = await startCluster({ nodes: 2 });
    nodes = new ResourceRequests(cluster, '/api/v1/nodes');
    const isReady = ({ status }: Node) =>
      status.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True') === true;
    await cluster.waitForAll(
      Node,
      (all) => all.length === 2 && all.every((node) => isReady(node) && node.spec.podCIDR),
    );
  });
  afterAll(() => cluster.close());

  const pod = (name: string, spec: object = {}, resources: object = {}) => ({
    metadata: { name, labels: { name } },
    spec: { terminationGracePeriodSeconds: 0, containers: [{ name, image, resources }], ...spec },
  });
  const amount = (resource: string, count: string) => ({
    requests: { [resource]: count },
    limits: { [resource]: count },
  });
  const isScheduled = ({ spec }: ReadObject) => spec.nodeName !== undefined;
  const isUnschedulable = ({ status }: ReadObject) =>
    (status.conditions ?? []).some(({ reason }: ReadObject) => reason === 'Unschedulable');
  const withLabel = (node: string, label: string, test: () => Promise<void>) =>
    nodes
      .strategicPatch(node, { metadata: { labels: { [label]: 'installed' } } })
      .then(test)
      .finally(() => nodes.patch(node, { metadata: { labels: { [label]: null } } }));

  it('finds no taint left on nodes that have become Ready', async () => {
    const { items } = await nodes.list();
    expect(items.filter(({ spec }: ReadObject) => (spec.taints ?? []).length === 0).length).toBeGreaterThan(1);
  });

  it('records FailedScheduling for a pod that requests more CPU than any node has left', async () => {
    const work = await WorkloadRequests.in(cluster, 'limits-of-nodes');
    const cpuOf = ({ status }: ReadObject) => Number.parseInt(status.allocatable.cpu, 10);
    for (const node of (await nodes.list()).items) {
      const { name } = node.metadata;
      const encoder = pod(
        `encoder-${name}`,
        { nodeSelector: { 'kubernetes.io/hostname': name } },
        amount('cpu', `${cpuOf(node) - 0.5}`),
      );
      await work.pods.create(encoder);
      await work.until(work.pods, `encoder-${name}`, isScheduled);
    }
    await work.pods.create(pod('latecomer', {}, amount('cpu', '1')));
    await work.until(work.pods, 'latecomer', isUnschedulable);
    const failed = new ResourceRequests(cluster, work.namespace.path('events'));
    await eventually(
      cluster,
      async () =>
        (await failed.list('fieldSelector=involvedObject.name=latecomer,reason=FailedScheduling')).items.length > 0,
    );
    await work.pods.deleteCollection('');
  });

  it('marks a pod Unschedulable when no node has the label that it selects', async () => {
    const work = await WorkloadRequests.in(cluster, 'no-such-node');
    await work.pods.create(pod('archiver', { nodeSelector: { 'shop.example/tape': 'installed' } }));
    await work.until(work.pods, 'archiver', isUnschedulable);
  });

  it('binds a pod to the only node with the label that it selects', async () => {
    const work = await WorkloadRequests.in(cluster, 'such-a-node');
    const label = 'shop.example/ssd';
    await withLabel('node-2', label, async () => {
      await work.pods.create(pod('database', { nodeSelector: { [label]: 'installed' } }));
      await work.until(work.pods, 'database', isScheduled);
      expect((await work.pods.get('database')).spec.nodeName).toBe('node-2');
    });
  });

  it('treats a host port on the wildcard address as taken on loopback too', async () => {
    const work = await WorkloadRequests.in(cluster, 'host-ports');
    const label = 'shop.example/uplink';
    const onPort = (name: string, hostIP: string) => {
      const ports = [{ hostPort: 2525, containerPort: 25, protocol: 'TCP', hostIP }];
      return pod(name, { nodeSelector: { [label]: 'installed' }, containers: [{ name, image, ports }] });
    };
    await withLabel('node-1', label, async () => {
      await work.pods.create(onPort('public-relay', '0.0.0.0'));
      await work.until(work.pods, 'public-relay', isScheduled);
      await work.pods.create(onPort('local-relay', '127.0.0.1'));
      await work.until(work.pods, 'local-relay', isUnschedulable);
    });
    await work.pods.deleteCollection('');
  });
});
