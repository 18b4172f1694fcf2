import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type ApiObject, Deployment, Job, Pod } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { timestampWaits } from './cluster-waits.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster();
});
afterAll(() => cluster.close());

const labels = { app: 'a' };
const template = (script: string, restartPolicy: string) => ({
  metadata: { labels },
  spec: { restartPolicy, containers: [{ name: 'a', image: 'busybox', command: ['sh', '-c', script] }] },
});
const job = (script: string, spec = {}) => ({
  apiVersion: 'batch/v1',
  kind: 'Job',
  spec: { ...spec, template: template(script, 'Never') },
});
const deployment = (script: string, spec = {}) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  spec: { ...spec, selector: { matchLabels: labels }, template: template(script, 'Always') },
});

it.each([
  ['min-ready', deployment('sleep 999', { minReadySeconds: 20 })],
  ['crash-loop', deployment('exit 1')],
  ['deadline', job('sleep 999', { activeDeadlineSeconds: 20 })],
  ['backoff', job('exit 1')],
  ['ttl', job('true', { ttlSecondsAfterFinished: 20 })],
])('predicts when the cluster goes on after the wait of %s', async (namespace, workload) => {
  const read = async (): Promise<ApiObject[]> => [
    ...(await cluster.api.list(Pod, { namespace })).items,
    ...(await cluster.api.list(Job, { namespace })).items,
    ...(await cluster.api.list(Deployment, { namespace })).items,
  ];
  await cluster.apply([
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
    { ...workload, metadata: { name: 'a', namespace } },
  ]);
  await cluster.clock.advance('5s');
  const waiting = await read();
  await cluster.clock.advance(Math.max(...timestampWaits(waiting)) - cluster.clock.now() - 3000);
  expect(await read()).toEqual(waiting);
  await cluster.clock.advance('3s');
  expect(await read()).not.toEqual(waiting);
});
