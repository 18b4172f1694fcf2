import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { freePort, Session, until } from './session.mts';

const key = { namespace: 'default', name: 'ferry' };
const labels = { app: 'ferry' };
const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image: 'ferry:1' }] } };
const ferry = { metadata: key, spec: { replicas: 2, selector: { matchLabels: labels }, template } };

const user = new Session();
after(() => user.close());
await user.orrery(
  `up --bus memory --containers simulated --nodes 2 --port ${await freePort()} --runtime-config api/beta=true`,
);

test('the API is that of 1.36, with beta versions', async () => {
  assert.equal((await user.get('/version')).minor, '36');
  assert.equal(await user.get('/readyz'), 'ok');
  assert.ok((await user.get('/openapi/v3')).paths['apis/apps/v1']);
  assert.equal((await user.get('/apis/resource.k8s.io/v1beta2/deviceclasses')).kind, 'DeviceClassList');
  assert.deepEqual(
    (await user.get('/api/v1/nodes')).items.map(({ metadata }) => metadata.name),
    ['node-1', 'node-2'],
  );
});

test('a service is stopped and started', async () => {
  await user.orrery('stop scheduler-1');
  const scheduler = (await user.json('status')).find(({ instance }) => instance === 'scheduler-1');
  assert.partialDeepStrictEqual(scheduler, { service: 'scheduler', state: 'stopped', healthy: false, processId: 0 });
  const deployments = '/apis/apps/v1/namespaces/default/deployments';
  await user.send('POST', deployments, ferry);
  await user.orrery('start scheduler-1');
  await until(async () => (await user.get(`${deployments}/ferry`)).status.readyReplicas === 2);
});

test('storage is saved', async () => {
  await user.orrery('storage backup state.db');
  assert.ok((await user.json('storage snapshot-status state.db')).revision > 1);
});

test('the second word of the version is its number', async () => {
  assert.match((await user.orrery('version')).split(/\s/)[1], /^\d+\.\d+\.\d+$/);
});
