import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Node, Pod } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { ResourceRequests } from '../../support/resource-requests.ts';
import { WorkloadRequests, workloadImage } from '../../support/workload-requests.ts';

const taint = { key: 'shop.example/maintenance', value: 'firmware', effect: 'NoExecute' };

describe('taints that evict', () => {
  let cluster: TestCluster;
  let nodes: ResourceRequests;
  beforeAll(async () => {
    cluster = await startCluster();
    nodes = new ResourceRequests(cluster, '/api/v1/nodes');
    await cluster.waitFor(Node, { namespace: '', name: 'node-1' }, (node) => node?.spec.podCIDR !== undefined);
  });
  afterAll(() => cluster.close());

  const taintNode = (tainted: boolean) =>
    nodes.update('node-1', ({ spec }) => {
      spec.taints = tainted ? [taint] : [];
    });
  const createPod = async (work: WorkloadRequests, name: string, tolerationSeconds: number) => {
    const { key, value, effect } = taint;
    await work.pods.create({
      metadata: { name },
      spec: {
        terminationGracePeriodSeconds: 0,
        tolerations: [{ key, value, effect, operator: 'Equal', tolerationSeconds }],
        containers: [{ name, image: workloadImage }],
      },
    });
    await work.until(work.pods, name, ({ status }) => status.phase === 'Running');
  };

  it('spare a pod if they are lifted before its toleration expires', async () => {
    const work = await WorkloadRequests.in(cluster, 'taint-removed');
    await createPod(work, 'queue', 20);
    await taintNode(true);
    await cluster.time.advance('15s');
    expect((await work.pods.get('queue')).metadata.deletionTimestamp).toBeUndefined();
    await taintNode(false);
    await cluster.time.advance('25s');
    expect((await work.pods.get('queue')).metadata.deletionTimestamp).toBeUndefined();
  });

  it('delete each pod when its own toleration expires, the shorter first', async () => {
    const work = await WorkloadRequests.in(cluster, 'taint-evicts');
    await createPod(work, 'cache', 3);
    await createPod(work, 'database', 12);
    const untilEvicted = (name: string) =>
      cluster.waitFor(Pod, { namespace: work.namespace.name, name }, (pod) => pod === undefined);
    await taintNode(true);
    await untilEvicted('cache');
    expect((await work.pods.get('database')).metadata.deletionTimestamp).toBeUndefined();
    await untilEvicted('database');
    await taintNode(false);
  });
});
