import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { Deployment, Pod } from 'orrery/api';
import { ConditionNotMetError, ManifestError, startCluster } from 'orrery/testing';

const key = { namespace: 'default', name: 'ferry' };
const labels = { app: 'ferry' };
const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image: 'ferry:1' }] } };
const ferry = { metadata: key, spec: { replicas: 2, selector: { matchLabels: labels }, template } };

const cluster = await startCluster({
  version: '1.35',
  startTime: '2030-01-01T00:00:00Z',
  logCollector: true,
  recorder: true,
});
after(() => cluster.close());
const ready = (count) =>
  cluster.waitFor(Deployment, key, (deployment) => deployment?.status.readyReplicas === count, { timeout: '30s' });

test('applied pods follow a rule, and their logs are collected', async () => {
  await cluster.simulate({ match: { image: 'ferry' }, logs: ['cast off'] });
  await cluster.apply({ apiVersion: 'apps/v1', kind: 'Deployment', ...ferry });
  await ready(2);
  await cluster.waitForLog({ labelSelector: 'app=ferry', text: 'cast off' });
  const [{ metadata }] = (await cluster.api.list(Pod)).items;
  assert.match(await cluster.logs({ namespace: 'default', name: metadata.name }), /cast off/);
});

test('fetch reaches the chosen version', async () => {
  assert.equal((await (await cluster.fetch('https://cluster/version')).json()).minor, '35');
});

test('a change is in the history, and a snapshot undoes it', async () => {
  const snapshot = await cluster.snapshot();
  await cluster.clock.advance('30s');
  await cluster.api.patch(Deployment, key, { type: 'merge', body: { spec: { replicas: 3 } } });
  await ready(3);
  const before = await cluster.at('20s');
  assert.equal((await before.api.list(Pod)).items.length, 2);
  assert.equal((await cluster.diff(before.revision, 'now', { type: Deployment })).objects.length, 1);
  assert.match(String(await cluster.why(Deployment, key, 'spec.replicas')), /2 → 3/);
  await cluster.restore(snapshot);
  await cluster.settle();
  assert.equal((await cluster.api.list(Pod)).items.length, 2);
});

test('failures have their classes', async () => {
  await assert.rejects(cluster.apply('apiVersion: v1\nkind: Raft\nmetadata: {name: a}\n'), ManifestError);
  await assert.rejects(cluster.waitFor(Pod, key, Boolean, { timeout: '1s' }), ConditionNotMetError);
});
