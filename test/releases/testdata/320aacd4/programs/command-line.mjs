/** @needs kubectl */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Session, until } from './session.mts';

const user = new Session();
after(() => user.close());
const at = (path) => join(user.directory, path);
const kubectl = (line, data = '.orrery') => user.run('kubectl', [`--kubeconfig=${data}/kubeconfig`, ...line.split(' ')]);
const capacities = (data) => kubectl('get nodes -o jsonpath={..capacity.pods}', data);

writeFileSync(
  at('admission.yaml'),
  `apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
- name: PodSecurity
  configuration:
    apiVersion: pod-security.admission.config.k8s.io/v1
    kind: PodSecurityConfiguration
    defaults: {enforce: baseline}
`,
);
writeFileSync(
  at('orrery.yaml'),
  `apiVersion: orrery.dev/v1alpha1
kind: Cluster
kubernetesVersion: "1.35"
nodes: 3
without: [dashboard, recorder, log-collector]
admissionControlConfigFile: admission.yaml
kubeletConfig:
  maxPods: 50
`,
);
await user.orrery(`up --config orrery.yaml --nodes 2 --bus memory --containers simulated --port 0 --owner ${process.pid}`);

async function assertConfigured(data) {
  await until(async () => (await capacities(data)) === '50 50');
  await assert.rejects(kubectl('run root --image busybox --privileged --dry-run=server', data), { stderr: /baseline/ });
}

test('the file configures the cluster, and a flag overrides it', async () => {
  await assertConfigured('.orrery');
  assert.equal((await user.get('/version')).minor, '35');
  assert.match(await user.orrery('config view'), /maxPods: 50/);
});

test('the file has a JSON Schema', async () => {
  assert.ok(JSON.parse(await user.orrery('config schema')).properties.kubeletConfig);
});

test('a fork keeps the configuration', async (context) => {
  await user.orrery(`fork twin --remove-with ${process.pid}`);
  context.after(() => user.orrery('down twin --remove'));
  await assertConfigured('state/orrery/twin');
});

test('a snapshot file starts another cluster, which can return to it', async (context) => {
  await kubectl('create configmap tide --from-literal level=high');
  await user.orrery('snapshot save seeded');
  await user.orrery('snapshot export seeded seeded.orrery');
  assert.equal(statSync(at('seeded.orrery')).mode & 0o777, 0o600);
  await assert.rejects(user.orrery('snapshot export seeded seeded.orrery'));
  await user.orrery('snapshot export seeded seeded.orrery --force');

  await user.orrery(`up copy --from seeded.orrery --owner ${process.pid}`);
  context.after(() => user.orrery('down copy --remove'));
  await assertConfigured('state/orrery/copy');
  await kubectl('delete configmap tide', 'state/orrery/copy');
  await user.orrery('snapshot restore seeded --name copy');
  assert.equal(await kubectl('get configmap tide -o jsonpath={.data.level}', 'state/orrery/copy'), 'high');

  writeFileSync(at('cut.orrery'), readFileSync(at('seeded.orrery')).subarray(0, -100));
  await assert.rejects(user.orrery(`up cut --from cut.orrery --owner ${process.pid}`));
  assert.equal(existsSync(at('state/orrery/cut')), false);
});

test('a restored backup has the configuration in cluster.yaml', async () => {
  await user.orrery('backup saved');
  await user.orrery('restore saved --data again');
  assert.match(readFileSync(at('again/cluster.yaml'), 'utf8'), /maxPods: 50/);
});

test('a deployment takes the same file', async () => {
  await user.orrery('deployment write inner --config orrery.yaml');
  assert.match(await kubectl('kustomize inner'), /node-3/);
});

test('an advance can wait for Jobs', async () => {
  await user.orrery('time advance 1h --wait-for-jobs');
  assert.ok(Date.parse((await user.orrery('time now')).split(/\s/)[0]) > Date.now() + 3_000_000);
});
