import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { Session } from './session.mts';

const user = new Session();
after(() => user.close());
await user.orrery(
  `up --bus memory --containers simulated --port 0 --owner ${process.pid} --kubernetes-version 1.37 --start-time 2030-01-01T00:00:00Z`,
);

const group = 'control.orrery.dev/v1';
const control = (kind, fields) =>
  user.send('POST', `/apis/${group}/${kind.toLowerCase()}s`, { apiVersion: group, kind, ...fields });
const maps = '/api/v1/namespaces/default/configmaps';

test('the cluster is healthy, and has its version and dashboard', async () => {
  await user.orrery('status --check');
  assert.equal((await user.get('/version')).minor, '37');
  const [url] = (await user.orrery('dashboard --no-open')).split('\n');
  assert.equal((await fetch(new URL('/assets/main.js', url))).status, 200);
});

test('a PVC that no PV fits gets the default class', async () => {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '5Mi' } } };
  const claim = await user.send('POST', '/api/v1/namespaces/default/persistentvolumeclaims', {
    metadata: { name: 'cargo' },
    spec,
  });
  assert.equal(claim.spec.storageClassName, 'orrery-local');
});

test('the clock is paused and advanced', async () => {
  await user.send('PATCH', `/apis/${group}/clocks/cluster`, { spec: { paused: true } });
  const now = async () => Date.parse((await user.orrery('time now')).split(/\s/)[0]);
  const before = await now();
  await control('Advance', { spec: { duration: '1m' } });
  assert.equal(new Date(before).getUTCFullYear(), 2030);
  assert.equal((await now()) - before, 60_000);
  await user.orrery('time resume');
});

test('a restore removes an object, which stays in the recording', async () => {
  await control('Snapshot', { metadata: { name: 'empty' } });
  const { metadata } = await user.send('POST', maps, { metadata: { name: 'ticket' } });
  await control('Restore', { spec: { snapshot: 'empty' } });
  await control('Settle', { spec: { quietPeriod: '100ms' } });
  await assert.rejects(user.get(`${maps}/ticket`), { code: 404 });
  await user.orrery('recording save run.orrery');
  assert.match(
    await user.orrery(`diff ${metadata.resourceVersion} --kind configmap --file run.orrery`),
    /^- configmaps default\/ticket/m,
  );
});

test("a Fault fails a user's requests until it is deleted", async () => {
  await control('Fault', {
    metadata: { name: 'storm' },
    spec: { kind: 'api-error', user: 'kubernetes-admin', resource: 'configmaps', duration: '5m' },
  });
  await assert.rejects(user.get(maps), { code: 500 });
  await user.send('DELETE', `/apis/${group}/faults/storm`);
  await user.get(maps);
});
