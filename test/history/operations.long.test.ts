import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { ConfigMap, Deployment, Job, Node, Pod } from '@orrery/api/objects';
import { openRecording, resolveMoment } from '@orrery/history';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';

const web = { namespace: 'default', name: 'web' };
const containers = [{ name: 'web', image: 'web:1' }];
let cluster: TestCluster;

beforeEach(async () => {
  cluster = await startQuietCluster({ nodes: 2 });
  const template = { metadata: { labels: { app: 'web' } }, spec: { containers, nodeName: 'node-1' } };
  await cluster.api.create(Deployment, {
    metadata: web,
    spec: { selector: { matchLabels: { app: 'web' } }, template },
  });
  await cluster.waitFor(Deployment, web, (one) => one?.status.readyReplicas === 1);
});
afterEach(() => cluster.close());

const operations = async () => (await cluster.recording()).operations();
const scale = (replicas: number) => cluster.api.patch(Deployment, web, { type: 'merge', body: { spec: { replicas } } });
const now = () => new Date(cluster.clock.now()).toISOString();
const replicasAt = async (when: string) => (await (await cluster.at(when)).api.get(Deployment, web))?.spec.replicas;
const podKey = async () => ({ ...web, name: (await cluster.api.list(Pod, web)).items[0]?.metadata.name ?? '' });

it('names a restore as the cause of what it changed, brought back and removed', async () => {
  await cluster.api.create(ConfigMap, { metadata: web });
  const snapshot = await cluster.snapshot();
  await scale(2);
  await cluster.api.delete(ConfigMap, web);
  await cluster.api.create(ConfigMap, { metadata: { ...web, name: 'later' } });
  await cluster.settle();
  await cluster.restore(snapshot);

  const scaled = await cluster.why(Deployment, web, 'spec.replicas');
  const others = [await cluster.why(ConfigMap, web), await cluster.why(ConfigMap, { ...web, name: 'later' })];
  for (const chain of [scaled, ...others])
    expect(chain).toMatchObject({ origin: 'user', steps: [{ operation: { kind: 'restore', user: 'system:admin' } }] });
  expect(String(scaled)).toMatch(/◆ \S+ system:admin restored a snapshot\n● .*\n +spec.replicas: 2 → 1/);

  await scale(3);
  expect(String(await cluster.why(Deployment, web, 'spec.replicas'))).not.toContain('restored');
});

it('keeps the time before a restore reachable until the clock reaches it again, also in a file', async () => {
  const snapshot = await cluster.snapshot();
  await scale(2);
  await cluster.clock.advance('1m');
  const discarded = now();
  await cluster.restore(snapshot);

  expect([await replicasAt(discarded), await replicasAt(now())]).toEqual([2, 1]);
  await scale(3);
  await cluster.clock.advance('10s');
  expect([await replicasAt(discarded), await replicasAt('5s')]).toEqual([2, 3]);
  await expect(cluster.at('2100-01-01T00:00:00Z')).rejects.toThrow('is after the recording');

  const directory = mkdtempSync(join(tmpdir(), 'orrery-operations-'));
  try {
    await cluster.saveRecording(join(directory, 'run'));
    const file = await openRecording(join(directory, 'run'));
    expect(await file.operations()).toEqual(await operations());
    expect(await resolveMoment(file, discarded)).toBe((await cluster.at(discarded)).revision);
  } finally {
    rmSync(directory, { recursive: true });
  }
  await cluster.clock.advance('1m');
  expect(await replicasAt(discarded)).toBe(3);
});

it('names the fault that cut a node off, and only for that node', async () => {
  await cluster.chaos.inject({ kind: 'cut', node: 'node-2', duration: '3m' });
  const lost = { namespace: '', name: 'node-2' };
  await cluster.waitFor(Node, lost, (node) => node?.spec.taints?.length === 2);

  const chain = await cluster.why(Node, lost);
  expect(chain.origin).toBe('user');
  expect(chain.steps[0]?.operation).toMatchObject({ kind: 'fault', subject: expect.stringContaining('node=node-2') });
  expect(String(await cluster.why(Node, { ...lost, name: 'node-1' }))).not.toContain('◆');
});

it('names the fault that killed a container or a pod, but not for a later request', async () => {
  const key = await podKey();
  await (await cluster.chaos.inject({ kind: 'kill', podLabels: 'app=web', container: '*' })).over();
  await cluster.waitFor(Pod, key, (pod) => pod?.status.containerStatuses?.[0]?.restartCount === 1);
  expect((await cluster.why(Pod, key)).steps[0]).toMatchObject({ ...key, operation: { kind: 'fault', strikes: 1 } });

  await cluster.api.delete(Pod, key);
  await cluster.waitFor(Pod, key, (pod) => pod === undefined);
  expect(String(await cluster.why(Pod, key))).not.toContain('◆');

  await cluster.settle();
  await (await cluster.chaos.inject({ kind: 'kill', podLabels: 'app=web' })).over();
  await cluster.settle();
  const { steps } = await cluster.why(Pod, await podKey());
  expect(steps[0]).toMatchObject({ kind: 'Pod', operation: { subject: 'kill podLabels=app=web' } });
});

it('names the advance in which a timer fired', async () => {
  const jobTemplate = { spec: { template: { spec: { containers, restartPolicy: 'Never' } } } };
  const spec = { schedule: '* * * * *', jobTemplate };
  await cluster.apply([{ apiVersion: 'batch/v1', kind: 'CronJob', metadata: web, spec }]);
  await cluster.clock.advance('70s');

  const name = (await cluster.api.list(Job)).items[0]?.metadata.name ?? '';
  expect(String(await cluster.why(Job, { ...web, name }, 'metadata.name'))).toMatch(
    /created CronJob.*\n◆ \S+ system:admin advanced the clock by \S+\n● .* created Job/,
  );
});

it('tells a fork where it came from, without the operations of its origin', async () => {
  await cluster.clock.advance('1s');
  const fork = await cluster.fork();
  try {
    expect(await (await fork.recording()).operations()).toMatchObject([{ kind: 'fork' }]);
    expect(String(await fork.why(Deployment, web, 'spec.replicas'))).toContain('forked this cluster from ');
  } finally {
    await fork.close();
  }
});

it('records operations without storage, API server and recorder, and on a full disk', async () => {
  await cluster.recording();
  const units = ['storage-1', 'apiserver-1', 'recorder-1'];
  for (const unit of units) await cluster.crash(unit);
  await cluster.clock.advance('1s');
  cluster.disk('recorder-1').crash();
  cluster.disk('recorder-1').fillUp();
  await cluster.clock.advance('2s');
  cluster.disk('recorder-1').freeUp();
  for (const unit of units) await cluster.start(unit);

  expect((await operations()).map(({ start, end = start }) => end.timeMs - start.timeMs)).toEqual([1_000, 2_000]);
});
