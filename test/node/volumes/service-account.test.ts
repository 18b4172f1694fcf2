import { afterEach, expect, it } from '@jest/globals';
import { ConfigMap, type Pod } from '@orrery/api/objects';
import type { TestCluster, TestClusterOptions } from '@orrery/testing';
import { NodePods, startNode } from '../node-pods.fixture.ts';
import { named } from './volume-objects.ts';

const mountPath = '/var/run/secrets/kubernetes.io/serviceaccount';
let cluster: TestCluster;
let pods: NodePods;
afterEach(() => cluster.close());

async function start(options?: TestClusterOptions): Promise<void> {
  cluster = await startNode(options);
  pods = new NodePods(cluster);
}

async function requestsFor(series: string): Promise<number> {
  const lines = (await cluster.raw.get('/metrics')).text.split('\n');
  const counted = lines.filter((line) => line.startsWith('apiserver_request_total') && new RegExp(series).test(line));
  return counted.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
}

const tokenRequests = () => requestsFor('subresource="token"');
const volumes = () => cluster.nodeDisk('node-1', 'volumes');

async function fileOf({ metadata, spec }: Pod, name: string): Promise<string> {
  const path = `pods/${metadata.uid}/volumes/kubernetes.io~projected/${spec.volumes?.[0]?.name}/${name}`;
  return new TextDecoder().decode(await volumes().readFile(path));
}

it('requests the token of a simulated pod at the first read, and renews it from then on', async () => {
  await start();
  const gets = await requestsFor('"GET".*"configmaps"');
  const pod = await pods.create('reader');
  await cluster.time.advance('5s');
  await pods.create('idle');
  expect((await pods.statusAfter('2m', 'idle')).phase).toBe('Running');
  expect([await tokenRequests(), await requestsFor('"GET".*"configmaps"')]).toEqual([0, gets + 1]);
  expect(await volumes().list(`pods/${pod.metadata.uid}/volumes`)).toEqual(['kubernetes.io~projected']);

  const [token, ca, namespace] = await Promise.all(['token', 'ca.crt', 'namespace'].map((name) => fileOf(pod, name)));
  const claims = JSON.parse(Buffer.from(token?.split('.')[1] ?? '', 'base64url').toString());
  expect(claims['kubernetes.io'].pod).toEqual({ name: 'reader', uid: pod.metadata.uid });
  expect([ca, namespace]).toEqual([
    (await cluster.api.get(ConfigMap, named('kube-root-ca.crt')))?.data?.['ca.crt'],
    'default',
  ]);
  expect(await tokenRequests()).toBe(1);

  await cluster.time.advance('50m');
  expect(await tokenRequests()).toBe(2);
  expect(await fileOf(pod, 'token')).not.toBe(token);
  await pods.deleteAll();
  expect(await volumes().list('pods')).toEqual([]);
});

it('serves a command at once, a script while the kubelet is down, and others after its restart', async () => {
  await start();
  const idle = await pods.create('idle');
  const once = { restartPolicy: 'Never' };
  await pods.create('command', { command: ['cat', `${mountPath}/namespace`] }, once);
  await pods.create('script', { command: ['sh', '-c', `sleep 5; cat ${mountPath}/namespace`] }, once);
  await cluster.time.advance('1s');
  await cluster.crash('kubelet-node-1');
  await cluster.time.advance('10s');
  expect(await fileOf(idle, 'namespace')).toBe('');
  await cluster.start('kubelet-node-1');
  for (const name of ['command', 'script']) {
    expect((await pods.statusAfter('1s', name)).phase).toBe('Succeeded');
    expect(await cluster.logs(named(name))).toContain('default');
  }
  expect(await fileOf(idle, 'namespace')).toBe('default');
});

it('does not start a pod without kube-root-ca.crt', async () => {
  await start();
  await cluster.stop('controller-manager-1');
  await cluster.api.delete(ConfigMap, named('kube-root-ca.crt'));
  await pods.create('web');
  expect((await pods.statusAfter('5s', 'web')).phase).toBe('Pending');
  expect(await pods.events('web')).toEqual([expect.stringContaining('configmap "kube-root-ca.crt" not found')]);
});
