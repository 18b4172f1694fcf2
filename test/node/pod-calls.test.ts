import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { NodePods, startNode } from './node-pods.fixture.ts';

type Counts = Record<string, number>;

/** What the node does on its own, at intervals. */
const periodic = new Set(['version', 'status', 'list_images', 'image_fs_info', 'list_podsandbox_stats']);

const start = {
  'POST pod': 1,
  'PATCH status': 1,
  entries: 2,
  list_podsandbox: 3,
  run_podsandbox: 1,
  podsandbox_status: 1,
  image_status: 1,
  create_container: 1,
  start_container: 1,
  list_containers: 1,
  container_status: 1,
};

describe('what one pod costs its kubelet, beside a pod that keeps running [ordered]', () => {
  let cluster: TestCluster;
  let pods: NodePods;

  beforeAll(async () => {
    cluster = await startNode();
    pods = new NodePods(cluster);
    await pods.create('neighbour');
    await cluster.time.advance('5s');
  });
  afterAll(() => cluster.close());

  /** CRI calls by operation, API requests on pods by verb, and the pods' entries in the registry log. */
  async function totals(): Promise<Counts> {
    const counts: Counts = { entries: (await cluster.events('registry.core.pods')).length };
    const calls = /^kubelet_runtime_operations_total\{operation_type="(\w+)"\} (\d+)$/gm;
    for (const [, type = '', count] of cluster.metrics('kubelet-node-1').matchAll(calls))
      if (!periodic.has(type)) counts[type] = Number(count);
    const requests = /^apiserver_request_total\{(.*)\} (\d+)$/gm;
    for (const [, labels = '', count] of cluster.metrics('apiserver-1').matchAll(requests)) {
      const label = (name: string) => new RegExp(`\\b${name}="(\\w*)"`).exec(labels)?.[1];
      if (label('resource') !== 'pods') continue;
      const request = `${label('verb')} ${label('subresource') || 'pod'}`;
      counts[request] = (counts[request] ?? 0) + Number(count);
    }
    return counts;
  }

  /** Includes the request that `action` makes. */
  async function costOf(action: () => Promise<unknown>): Promise<Counts> {
    const before = await totals();
    await action();
    await cluster.time.advance('5s');
    const added = Object.entries(await totals()).map(([name, count]) => [name, count - (before[name] ?? 0)]);
    return Object.fromEntries(added.filter(([, count]) => count !== 0));
  }

  it('to start', async () => {
    expect(await costOf(() => pods.create('web'))).toEqual(start);
  });

  it('to start after a pull', async () => {
    expect(await costOf(() => pods.create('pulled', { imagePullPolicy: 'Always' }))).toEqual({
      ...start,
      'PATCH status': 2,
      entries: 3,
      list_podsandbox: 4,
      image_status: 2,
      pull_image: 1,
    });
  });

  it('while it runs', async () => {
    expect(await costOf(() => cluster.time.advance('2m'))).toEqual({});
  });

  it('to delete', async () => {
    const remove = () => cluster.settle(cluster.api.delete(Pod, { namespace: 'default', name: 'web' }));
    expect(await costOf(remove)).toEqual({
      'DELETE pod': 2,
      'PATCH status': 2,
      entries: 4,
      list_podsandbox: 2,
      list_containers: 2,
      container_status: 2,
      stop_container: 1,
      stop_podsandbox: 1,
      remove_container: 1,
      remove_podsandbox: 1,
    });
  });
});
