import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { APIService, CustomResourceDefinition, Deployment, HorizontalPodAutoscaler, Service } from '@orrery/api';
import { ClusterSnapshot, type TestCluster, type TestClusterOptions } from '@orrery/testing';
import { startQuietCluster } from '../../support/quiet-cluster.ts';

const key = { namespace: 'default', name: 'web' };
const labels = { app: 'web' };
const metricsApi = '/apis/metrics.k8s.io/v1beta1';
const podMetrics = `${metricsApi}/namespaces/default/pods`;

let cluster: TestCluster;
afterEach(() => cluster.close());

async function start(
  options: TestClusterOptions = {},
  requests: Record<string, string> = { cpu: '100m' },
): Promise<void> {
  cluster = await startQuietCluster(options);
  const containers = [{ name: 'main', image: 'web', resources: { requests, limits: { cpu: '400m' } } }];
  const spec = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } };
  await cluster.settle(cluster.api.create(Deployment, { metadata: key, spec }));
  await cluster.waitFor(Deployment, key, (found) => found?.status.readyReplicas === 1);
}

async function autoscale(): Promise<void> {
  const spec = { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' }, maxReplicas: 5 };
  await cluster.settle(cluster.api.create(HorizontalPodAutoscaler, { metadata: key, spec }));
}

async function replicasAfter(duration: string, of = cluster): Promise<number | undefined> {
  await of.time.advance(duration);
  return (await of.settle(of.api.get(Deployment, key)))?.status.readyReplicas;
}

const load = () => cluster.simulate({ match: { image: 'web' }, usage: { cpu: '500m', memory: '64Mi' } });

it('an HPA follows simulated usage up and down, also after a restore and in a fork', async () => {
  await start({ nodes: 2 });
  await autoscale();
  expect(await replicasAfter('1m')).toBe(1);
  const peak = await load();
  const snapshot = await cluster.snapshot();
  expect(await replicasAfter('2m')).toBe(5);
  await peak.remove();
  expect(await replicasAfter('4m')).toBe(5);
  expect(await replicasAfter('2m')).toBe(1);

  await cluster.restore(snapshot);
  const fork = await cluster.fork();
  expect(await replicasAfter('2m', fork).finally(() => fork.close())).toBe(5);
  expect(await replicasAfter('2m')).toBe(5);
});

it('an imported HPA keeps its replicas until a rule changes the usage, also where only its pods have requests', async () => {
  await start({}, {});
  await cluster.settle(cluster.api.patch(Deployment, key, { type: 'merge', body: { spec: { replicas: 3 } } }));
  await autoscale();
  expect(await replicasAfter('30s')).toBe(3);
  const directory = mkdtempSync(join(tmpdir(), 'orrery-autoscaling-'));
  try {
    const paths = [
      'api/v1/nodes',
      'api/v1/pods',
      'apis/apps/v1/deployments',
      'apis/apps/v1/replicasets',
      'apis/autoscaling/v2/horizontalpodautoscalers',
    ];
    for (const [at, path] of paths.entries())
      writeFileSync(join(directory, `${at}.json`), JSON.stringify((await cluster.raw.get(`/${path}`)).body));
    await cluster.close();
    cluster = await startQuietCluster({ from: ClusterSnapshot.fromDump(directory) });
  } finally {
    rmSync(directory, { recursive: true });
  }
  expect(await replicasAfter('10m')).toBe(3);
  await load();
  expect(await replicasAfter('2m')).toBe(5);
});

it('reports usage up to the CPU limit, and none for a node whose kubelet is down', async () => {
  await start({ version: '1.37' });
  await load();
  await cluster.time.advance('2s');
  const usage = { cpu: '400000000n', memory: '65536Ki' };
  expect((await cluster.raw.get(podMetrics)).body.items).toMatchObject([{ containers: [{ name: 'main', usage }] }]);
  expect((await cluster.raw.get(`${podMetrics}?labelSelector=app%3Ddb`)).body.items).toEqual([]);
  expect((await cluster.raw.get('/apis/metrics.k8s.io/v1/nodes/node-1')).body.usage.cpu).toBe('450000000n');
  await cluster.stop('kubelet-node-1');
  expect((await cluster.raw.get(podMetrics)).body.items).toEqual([]);
});

it('serves in place of a simulated metrics-server, and gives way to any other APIService', async () => {
  await start({ simulatedBackends: 'healthy' });
  const metadata = { namespace: '', name: 'v1beta1.metrics.k8s.io' };
  const spec = {
    group: 'metrics.k8s.io',
    version: 'v1beta1',
    service: key,
    groupPriorityMinimum: 100,
    versionPriority: 100,
  };
  await cluster.settle(cluster.api.create(APIService, { metadata, spec }));
  expect((await cluster.raw.get(podMetrics)).status).toBe(503);

  await cluster.settle(
    cluster.api.create(Service, { metadata: key, spec: { selector: labels, ports: [{ port: 443 }] } }),
  );
  await cluster.time.advance('5s');
  expect((await cluster.raw.get(podMetrics)).body.items).toHaveLength(1);
  const accept = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';
  expect(JSON.stringify((await cluster.raw.get('/apis', { accept })).body)).toContain('"PodMetrics"');
});

it('gives way to a CRD', async () => {
  await start();
  const metadata = { name: 'pods.metrics.k8s.io', annotations: { 'api-approved.kubernetes.io': 'unapproved' } };
  const versions = [{ name: 'v1beta1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }];
  const spec = {
    group: 'metrics.k8s.io',
    scope: 'Namespaced',
    names: { plural: 'pods', kind: 'PodMetrics' },
    versions,
  };
  await cluster.settle(cluster.api.create(CustomResourceDefinition, { metadata, spec }));
  await cluster.time.advance('5s');
  expect((await cluster.raw.get(podMetrics)).body.items).toEqual([]);
});

it('can be turned off', async () => {
  await start({ settings: { apiserver: { simulatedMetrics: false } } });
  expect((await cluster.raw.get(metricsApi)).status).toBe(404);
});
