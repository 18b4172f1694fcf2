/** @needs kubectl */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Session, until } from './session.mts';

const user = new Session();
after(() => user.close());
const at = (path) => join(user.directory, path);
const kubectl = (line) => user.run('kubectl', ['--kubeconfig', user.kubeconfig, ...line.split(' ')]);
await user.orrery(`up --bus memory --port 0 --run-strict --without dashboard --owner ${process.pid}`);

test('an exec that did not run fails a strict cluster', async () => {
  await until(() => kubectl('run tower --image tower'));
  await kubectl('wait --for=condition=Ready pod/tower --timeout=60s');
  await assert.rejects(kubectl('exec tower -- semaphore'), { code: 127 });
});

test('why fails for problems on request', async () => {
  assert.deepEqual((await user.json('why -n default --suspects --fail-on problems')).problems, []);
  await kubectl('run wreck --image does-not-exist');
  await until(() => user.orrery('why -n default --fail-on problems,suspects').then(() => false, ({ code, stdout }) => code === 1 && /wreck/.test(stdout)));
});

test('a flag that would change the result is refused', async () => {
  await assert.rejects(user.orrery('events -n default'), { code: 2 });
});

test('check takes -f and -n, and fails for suspects on request', async () => {
  const metadata = { name: 'tower', labels: { app: 'tower' } };
  const objects = [
    { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [{ name: 'main', image: 'tower' }] } },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: metadata.labels, ports: [{ port: 80, targetPort: 'radio' }] } },
  ];
  writeFileSync(at('tower.yaml'), objects.map((object) => `---\n${JSON.stringify(object)}\n`).join(''));
  const line = 'check -f tower.yaml -n harbor --kubernetes-version 1.36';
  await user.orrery(line);
  await assert.rejects(user.orrery(line, '--fail-on=suspect'), { code: 1, stdout: /radio/ });
});

test('a deployment has credentials for spare nodes', async () => {
  await user.orrery('deployment write inner --spare-nodes 2 --reset service');
  assert.match(await kubectl('kustomize inner'), /node-3/);
});

test('the scaffold has services with events', async () => {
  await user.orrery('new controller berth berth --events');
  assert.match(readFileSync(at('berth/package.json'), 'utf8'), /@nestjs\/microservices/);
});

test('ORRERY_COMPAT takes a commit', async () => {
  assert.match(await user.run('env', ['ORRERY_COMPAT=fef783f5', process.execPath, user.command, 'version']), /^orrery [\d.]+\n$/);
});
