import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Deployment, EndpointSlice, Service } from 'orrery/api';
import { startCluster } from 'orrery/testing';
import { ServiceForDeploymentReconciler } from './service-for-deployment.js';

const key = { namespace: 'default', name: 'web' };
const labels = { app: 'web' };

let cluster;
before(async () => {
  cluster = await startCluster({ nodes: 2, skipIdle: true });
  await cluster.run((informers) => new ServiceForDeploymentReconciler(informers));
});
after(() => cluster.close());

test('a deployment with a port can be reached through a service', async () => {
  await cluster.api.create(Deployment, {
    metadata: { ...key, annotations: { 'example.org/port': '80' } },
    spec: {
      replicas: 3,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web' }] } },
    },
  });
  const service = await cluster.waitFor(Service, key, (current) => current !== undefined);
  assert.deepEqual(service.spec.selector, labels);

  // The cluster's own controllers start the pods and find them.
  const isReady = ({ endpoints }) => endpoints.length === 3 && endpoints.every(({ conditions }) => conditions.ready);
  const slices = await cluster.waitForAll(EndpointSlice, (all) => all.some(isReady));
  assert.equal(slices.find(isReady).ports[0].port, 80);
});
