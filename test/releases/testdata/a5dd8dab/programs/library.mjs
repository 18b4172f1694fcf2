import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { Event, Job, NetworkPolicy, Pod, Service } from 'orrery/api';
import { startCluster } from 'orrery/testing';
import customs, { deliveries } from './services/customs.mjs';
import { Landing, withoutWebhook } from './services/quay.mjs';

const cluster = await startCluster({ addOns: true, skipIdle: true, moreServices: [withoutWebhook, customs] });
after(() => cluster.close());
const keyOf = (name) => ({ namespace: 'default', name });
const specOf = (...command) => ({ restartPolicy: 'Never', containers: [{ name: 'main', image: 'busybox', command }] });

async function hail(name) {
  const template = { spec: specOf('wget', '-T', '2', '-qO-', 'tower:80') };
  await cluster.api.create(Job, { metadata: keyOf(name), spec: { backoffLimit: 0, template } });
  return (await cluster.waitFor(Job, keyOf(name), ({ status }) => !!(status.succeeded || status.failed))).status;
}

test('later events go on while a failed one waits for its retry, in virtual time', async () => {
  for (const tons of [99, 11]) {
    await cluster.api.create(Landing, { metadata: keyOf(`of-${tons}`), spec: { tons } });
    await cluster.waitFor(Landing, keyOf(`of-${tons}`), ({ status }) => !!status?.isReported);
  }
  await cluster.clock.advance('10m');
  assert.deepEqual(deliveries, ['cargo.landed 1.1: 99', 'cargo.landed 2.1: 11', 'cargo.landed 1.2: 99']);
});

test('a connection follows endpoints and NetworkPolicies, and its success is not verified', async () => {
  const labels = { app: 'tower' };
  await cluster.api.create(Service, { metadata: keyOf('tower'), spec: { selector: labels, ports: [{ port: 80 }] } });
  assert.equal((await hail('early')).failed, 1);
  await cluster.api.create(Pod, { metadata: { ...keyOf('tower'), labels }, spec: specOf('tower') });
  await cluster.clock.advance('10s');
  assert.equal((await hail('timely')).succeeded, 1);
  await cluster.api.create(NetworkPolicy, { metadata: keyOf('closed'), spec: { podSelector: {} } });
  assert.equal((await hail('late')).failed, 1);
  const { items } = await cluster.api.list(Event, { namespace: 'default', fieldSelector: 'reason=NotVerified' });
  assert.deepEqual(items.map(({ type }) => type), ['Warning']);
});

test('a script without a trap takes its grace period', async () => {
  await cluster.api.create(Pod, { metadata: keyOf('anchor'), spec: specOf('sleep', '3600') });
  await cluster.waitFor(Pod, keyOf('anchor'), ({ status }) => status.phase === 'Running');
  await cluster.api.delete(Pod, keyOf('anchor'));
  await cluster.clock.advance('20s');
  assert.ok(await cluster.api.get(Pod, keyOf('anchor')));
  await cluster.waitFor(Pod, keyOf('anchor'), (pod) => pod === undefined);
});
