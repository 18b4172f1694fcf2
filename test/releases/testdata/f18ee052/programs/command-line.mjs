import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { after, test } from 'node:test';
import { Session, until } from './session.mts';

const user = new Session();
const at = (path) => join(user.directory, path);
const kind = (line) => user.run(at('bin/kind'), line.split(' '));
const orrery = (line, ...rest) => user.orrery(line, ...rest, '--name=kind-dock');
const pods = '/api/v1/namespaces/default/pods';
const createPod = (name, fields) =>
  user.send('POST', pods, {
    metadata: { name },
    spec: { restartPolicy: 'Never', containers: [{ name: 'main', image: `${name}:1`, ...fields }] },
  });
after(() => kind('delete cluster --name dock').finally(() => user.close()));

await user.orrery(
  'kind bin --bus memory --without dashboard --run-mode plain --run-env SIGNAL=twice --run',
  `horn=/bin/sh -c 'echo "sounded $SIGNAL"'`,
);
writeFileSync(
  at('kind.yaml'),
  'kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\nnodes: [{role: control-plane, labels: {quay: east}}]\n',
);
await kind('create cluster --name dock --config kind.yaml --image kindest/node:v1.35.0');
user.kubeconfig = at('.kube/config');

test("kind's cluster has its context, node and version", async () => {
  assert.match(readFileSync(user.kubeconfig, 'utf8'), /current-context: "?kind-dock/);
  assert.equal((await user.get('/api/v1/nodes/dock-control-plane')).metadata.labels.quay, 'east');
  assert.equal((await user.get('/version')).minor, '35');
});

test('the executable that this release wrote starts the installed package', async () => {
  const command = resolve('node_modules/orrery/dist/apps/orrery/bin/orrery.js');
  const words = `as-kind '${at('bin/.orrery-kind')}' --bus=memory --without=dashboard --`;
  writeFileSync(at('old-kind'), `#!/bin/sh\nexec '${process.execPath}' '${command}' ${words} "$@"\n`);
  assert.equal(await user.run('/bin/sh', ['old-kind', 'get', 'clusters']), 'dock\n');
});

test('a loaded image runs its local binary', async () => {
  await kind('load docker-image horn:1 --name dock');
  await createPod('horn', { imagePullPolicy: 'Never' });
  await until(async () => (await user.get(`${pods}/horn/log`)) === 'sounded twice\n');
});

test('images are mapped and unmapped', async () => {
  await orrery('image map', 'bell=/bin/sh -c true');
  await orrery('image unmap horn');
  const { mappings } = JSON.parse(await orrery('image mappings --json'));
  assert.deepEqual(mappings.map(({ image }) => image), ['bell']);
});

test('why and a Diagnosis name a root cause', async () => {
  const cause = /ConfigMap charts does not exist/;
  await createPod('ferry', { envFrom: [{ configMapRef: { name: 'charts' } }] });
  const diagnosis = { apiVersion: 'control.orrery.dev/v1', kind: 'Diagnosis', spec: { namespace: 'default' } };
  await until(async () => {
    const { status } = await user.send('POST', '/apis/control.orrery.dev/v1/diagnoses', diagnosis);
    return status.count === 1 && status.problems.length === 1 && cause.test(status.text);
  });
  const { problems } = JSON.parse(await orrery('why -n default --json'));
  assert.match(problems[0].diagnosis.sentence, cause);
  assert.match(await orrery('why pod ferry'), cause);
});

test('a restart remembers the options, resets one, and adds a service of the user', async () => {
  const service = join(import.meta.dirname, 'tides-service.mjs');
  writeFileSync(
    service,
    `import { defineKind, defineOperator, field, Reconciler } from 'orrery/controller';
import { operatorService } from 'orrery/nest';
const Tide = defineKind({ group: 'example.org', kind: 'Tide', spec: { low: field.integer() }, status: { high: field.integer() } });
class TideReconciler {
  sync({ spec }, { setStatus }) {
    setStatus({ high: spec.low + 6 });
  }
}
Reconciler({ for: Tide })(TideReconciler);
export default operatorService(defineOperator({ name: 'tides', reconcilers: [TideReconciler] }));
`,
  );
  await orrery('down');
  await orrery(`up --owner ${process.pid} --reset run --service`, service);
  user.kubeconfig = at('state/orrery/kind-dock/kubeconfig');
  const instances = JSON.parse(await orrery('status --json')).map(({ instance }) => instance);
  for (const instance of ['tides-1', 'kubelet-dock-control-plane']) assert.ok(instances.includes(instance), instance);
  assert.ok(!instances.includes('dashboard-1'));
  assert.deepEqual(JSON.parse(await orrery('image mappings --json')).mappings, []);

  const tides = '/apis/example.org/v1/namespaces/default/tides';
  const tide = { apiVersion: 'example.org/v1', kind: 'Tide', metadata: { name: 'spring' }, spec: { low: 3 } };
  await until(() => user.send('POST', tides, tide));
  await until(async () => (await user.get(`${tides}/spring`)).status.high === 9);
});

test('envtest runs a command with its binaries, and fails if that starts no API server', async () => {
  const script = 'test -x "$TEST_ASSET_KUBE_APISERVER" && test -x "$KUBEBUILDER_ASSETS/etcd" && echo found';
  await assert.rejects(user.orrery('envtest --preset bare -- /bin/sh -c', script), { code: 1, stdout: /^found$/m });
});

test('a deployment is written', async () => {
  await user.orrery('deployment write inner --registry registry.example/harbor');
  assert.match(readFileSync(at('inner/compose.yaml'), 'utf8'), /apiserver/);
  assert.ok(existsSync(at('inner/bases/monitoring/kustomization.yaml')));
});

test('the package has the Go and Python helpers', () => {
  const helper = (path) => readFileSync(`node_modules/orrery/clients/${path}`, 'utf8');
  assert.match(helper('go/control.go.txt'), /^func \(.+\) ExplainFailure\(/m);
  assert.match(helper('python/pytest_orrery.py'), /^def orrery\(/m);
});
