import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { ConfigMap, Deployment, Job } from 'orrery/api';
import { defineKind, field, Reconciler } from 'orrery/controller';
import { startCluster, testReconciler } from 'orrery/testing';
import customs, { deliveries } from './services/customs.mjs';
import { Landing, withoutWebhook } from './services/quay.mjs';

const cluster = await startCluster({ version: '1.36', skipIdle: true, moreServices: [withoutWebhook, customs] });
after(() => cluster.close());

const key = (name) => ({ namespace: 'default', name });
const templateOf = (app, fields) => ({
  metadata: { labels: { app } },
  spec: { containers: [{ name: 'main', image: `${app}:1` }], ...fields },
});

test('a snapshot brings a deleted Deployment back', async () => {
  const spec = { replicas: 2, selector: { matchLabels: { app: 'ferry' } }, template: templateOf('ferry') };
  await cluster.api.create(Deployment, { metadata: key('ferry'), spec });
  await cluster.waitFor(Deployment, key('ferry'), (ferry) => ferry?.status?.readyReplicas === 2);
  const snapshot = await cluster.snapshot();
  await cluster.api.delete(Deployment, key('ferry'));
  await cluster.restore(snapshot);
  assert.equal((await cluster.api.get(Deployment, key('ferry'))).spec.replicas, 2);
});

test('a rule decides how a simulated Job ends', async () => {
  await cluster.simulate({ match: { image: 'dredger' }, exitAfter: '1s', exitCode: 3 });
  const spec = { backoffLimit: 0, template: templateOf('dredger', { restartPolicy: 'Never' }) };
  await cluster.api.create(Job, { metadata: key('dredge'), spec });
  await cluster.waitFor(Job, key('dredge'), (job) => job?.status?.failed === 1);
});

test('services emit events and send requests', async () => {
  await cluster.api.create(Landing, { metadata: key('salt'), spec: { tons: 5 } });
  await cluster.api.create(Landing, { metadata: key('weighed'), spec: { tons: 7 } });
  await cluster.waitFor(Landing, key('weighed'), (landing) => landing?.status?.gross === 9);
  await cluster.waitFor(Landing, key('salt'), (landing) => landing?.status?.isReported);
  await cluster.clock.advance('5s');
  assert.equal(deliveries[0], 'cargo.landed 1.1: 5');
});

test('a sound reconciler passes its test', async () => {
  const Buoy = defineKind({ group: 'example.org', kind: 'Buoy', spec: { light: field.string() } });
  class BuoyReconciler {
    async sync({ spec }, { apply }) {
      await apply(ConfigMap, { data: { light: spec.light } });
    }
  }
  Reconciler({ name: 'buoys', for: Buoy, owns: [ConfigMap] })(BuoyReconciler);
  const moor = {
    name: 'moor',
    act: (api) => Buoy.client(api).create('north', { light: 'red' }),
    check: async (api) => assert.equal((await api.get(ConfigMap, key('north'))).data.light, 'red'),
  };
  await testReconciler(BuoyReconciler, { cluster: { skipIdle: true }, failOn: ['drift'], steps: [moor] });
});
