import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { Node } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { conditionOf, NodePods, nodeKey, script, startNode } from './node-pods.fixture.ts';

let cluster: TestCluster;
let pods: NodePods;
afterEach(() => cluster.close());

async function startWith(configuration: Record<string, unknown>): Promise<void> {
  cluster = await startNode({ settings: { kubelet: { configuration } } });
  pods = new NodePods(cluster);
}

const node = () => cluster.settle(cluster.api.get(Node, nodeKey));
const taints = async () => (await node())?.spec.taints?.map(({ key }) => key) ?? [];
const gibibytes = (count: number) => count * 1024 ** 3;

it.each([
  ['memory.available', 'memory-bytes', gibibytes(10), 'memory', 'memory'],
  ['nodefs.available', 'disk-bytes', gibibytes(31), 'ephemeral-storage', 'disk'],
  ['pid.available', 'processes', 10_000, 'pids', 'pid'],
])('a node short of %s evicts one pod and is tainted for a while', async (signal, key, third, resource, taint) => {
  await startWith({ evictionHard: { [signal]: '10%' }, evictionPressureTransitionPeriod: '30s' });
  await pods.create('modest', {}, {}, script({ [`web.${key}`]: third }));
  await pods.create('greedy', {}, {}, script({ [`web.${key}`]: 2 * third }));
  const status = await pods.statusAfter('15s', 'greedy');
  expect(status).toMatchObject({
    phase: 'Failed',
    reason: 'Evicted',
    containerStatuses: [{ state: { terminated: {} } }],
  });
  expect(status.message).toContain(`The node was low on resource: ${resource}. `);
  expect(conditionOf(status, 'DisruptionTarget')?.reason).toBe('TerminationByKubelet');
  expect(await taints()).toEqual([`node.kubernetes.io/${taint}-pressure`]);
  await pods.create('late');
  expect((await pods.statusAfter('1s', 'late')).message).toContain('The node had condition');
  expect((await pods.statusAfter('40s', 'modest')).phase).toBe('Running');
  expect(await taints()).toEqual([]);
});

it('a node that shuts down stops critical pods last, and takes no more', async () => {
  await startWith({ shutdownGracePeriod: '20s', shutdownGracePeriodCriticalPods: '10s' });
  await pods.create('plain', {}, {}, script({ 'web.stop-after': 'never' }));
  await pods.create('critical', {}, { priorityClassName: 'system-node-critical' });
  await cluster.time.advance('1s');
  await cluster.settle(
    cluster.api.patch(Node, nodeKey, {
      type: 'merge',
      body: { metadata: { annotations: script({ shutdown: 'true' }) } },
    }),
  );
  expect((await pods.statusAfter('9s', 'critical')).phase).toBe('Running');
  expect(conditionOf((await node())?.status, 'Ready')?.message).toBe('node is shutting down');
  await pods.create('late');
  for (const name of ['plain', 'critical'])
    expect(await pods.statusAfter('2s', name)).toMatchObject({ phase: 'Failed', reason: 'Terminated' });
  expect((await pods.existing('late')).status.reason).toBe('NodeShutdown');
});

it('pinned CPUs stay taken across a restart of the kubelet, until their pod goes', async () => {
  await startWith({ cpuManagerPolicy: 'static', reservedSystemCPUs: '0', topologyManagerPolicy: 'single-numa-node' });
  const run = async (name: string, cpu: string) => {
    await pods.create(name, { resources: { limits: { cpu, memory: '1Gi' } } });
    const { reason, phase } = await pods.statusAfter('1s', name);
    return reason ?? phase;
  };
  expect([await run('a', '2'), await run('b', '3')]).toEqual(['Running', 'Running']);
  await pods.restartKubelet();
  expect(await run('c', '2')).toBe('TopologyAffinityError');
  await pods.deleteAll();
  expect(await run('d', '4')).toBe('Running');
});

describe('a static pod', () => {
  let folder: string;
  const write = (image: string) =>
    writeFileSync(
      `${folder}/web.yaml`,
      `{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: web, image: "${image}"}]}}`,
    );
  const container = async () => (await pods.statusAfter('5s', 'web-node-1')).containerStatuses?.[0];

  beforeEach(async () => {
    folder = mkdtempSync(`${tmpdir()}/manifests-`);
    write('hello:1');
    await startWith({ staticPodPath: folder, fileCheckFrequency: '2s' });
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it('outlives its mirror, its kubelet and a bad edit', async () => {
    const first = await container();
    expect(first?.ready).toBe(true);
    await pods.deleteAll();
    expect(await container()).toEqual(first);
    await pods.restartKubelet();
    write('');
    expect(await container()).toEqual(first);
  });

  it('follows its file', async () => {
    write('hello:2');
    expect(await container()).toMatchObject({ image: 'docker.io/library/hello:2', ready: true, restartCount: 0 });
    rmSync(`${folder}/web.yaml`);
    await cluster.time.advance('5s');
    expect(await pods.get('web-node-1')).toBeUndefined();
    expect(await cluster.nodeDisk('node-1', 'volumes').list('pods')).toEqual([]);
  });
});
