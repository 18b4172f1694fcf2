import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { APIService, Deployment, HorizontalPodAutoscaler, Service } from '@orrery/api/objects';
import { conditionOf, isConditionTrue } from '@orrery/controller';
import { startCluster, type TestCluster } from '@orrery/testing';
import { deployment } from '../../support/deployment.fixture.ts';
import { MetricsApiServer } from '../metrics-api-server.ts';

const key = { namespace: 'default', name: 'hello' };
let cluster: TestCluster;
let server: MetricsApiServer;
let generation = 0;

beforeAll(async () => {
  cluster = await startCluster({ version: '1.37', time: 'real', https: true });
  const { api, certificates } = cluster;
  server = await MetricsApiServer.start('hello.default.svc', certificates.frontProxyAuthority.certificate);
  await api.create(Service, { metadata: key, spec: { type: 'ExternalName', externalName: 'localhost' } });
  const metadata = { namespace: '', name: 'v1beta1.external.metrics.k8s.io' };
  const served = {
    group: 'external.metrics.k8s.io',
    version: 'v1beta1',
    groupPriorityMinimum: 100,
    versionPriority: 100,
  };
  await api.create(APIService, {
    metadata,
    spec: { ...served, service: { ...key, port: server.port }, caBundle: server.caBundle },
  });
  await cluster.waitFor(APIService, metadata, (found) => isConditionTrue(found?.status?.conditions, 'Available'));
  await api.create(Deployment, deployment('hello', 1));
});
afterAll(async () => {
  await cluster.close();
  await server.stop();
});

/** Changes the spec too, so that the autoscaler acts at once. Returns the replicas and the status of `ScaledToZero`. */
async function withQueue(length: number, minReplicas = 0) {
  server.measurements = { ...server.measurements, others: { 'namespaces/default/queue': String(length) } };
  generation += 1;
  const spec = {
    scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'hello' },
    minReplicas,
    maxReplicas: 10 + generation,
    metrics: [
      {
        type: 'External',
        external: { metric: { name: 'queue' }, target: { type: 'AverageValue', averageValue: '10' } },
      },
    ],
    behavior: { scaleDown: { stabilizationWindowSeconds: 0 } },
  };
  await cluster.apply({ apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', metadata: key, spec });
  const found = await cluster.waitFor(
    HorizontalPodAutoscaler,
    key,
    (one) => conditionOf(one?.status.conditions, 'AbleToScale')?.observedGeneration === generation,
  );
  return [
    (await cluster.api.get(Deployment, key))?.spec.replicas,
    conditionOf(found?.status.conditions, 'ScaledToZero')?.status,
  ];
}

it('scales to zero and back, but leaves a target that a user has paused', async () => {
  expect(await withQueue(0)).toEqual([0, 'True']);
  expect(await withQueue(30)).toEqual([3, 'False']);
  expect(await withQueue(0)).toEqual([0, 'True']);
  expect(await withQueue(0, 2)).toEqual([2, 'False']);
  await cluster.api.patch(Deployment, key, { type: 'merge', body: { spec: { replicas: 0 } } });
  expect(await withQueue(30)).toEqual([0, 'False']);
});
