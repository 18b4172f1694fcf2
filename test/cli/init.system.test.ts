/** @ordered @needs kubectl */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it, jest } from '@jest/globals';
import { StorageClass } from '@orrery/api/objects';
import { startCluster } from '@orrery/testing';
import { parse } from 'yaml';
import { orreryScript, User } from '../support/command-user.ts';
import { kubectlPath } from '../support/kubectl-versions.ts';

jest.setTimeout(120_000);

const user = new User();
const file = join(user.home, 'orrery.yaml');
const read = (path: string) => readFileSync(join(user.home, path), 'utf8');
const orrery = (line: string) => user.orrery(...line.split(' '));
const outcome = (line: string) => user.start(orreryScript, ...line.split(' ')).ended;
const view = async (name: string) => parse(await orrery(`config view ${name}`));
const kubectl = (name: string, line: string) =>
  user.run(kubectlPath(), `--kubeconfig=.local/state/orrery/${name}/kubeconfig`, ...line.split(' '));
afterAll(() => user.leave());

const header = { apiVersion: 'orrery.dev/v1', kubernetesVersion: '1.38' };

/** The condition with which a Job ends whose program does not exist. */
async function unrunJob(cluster: string, name: string): Promise<string> {
  await kubectl(cluster, `create job ${name} --image=my-app -- /no-such-suite`);
  await kubectl(cluster, `patch job ${name} -p {"spec":{"backoffLimit":0}}`);
  await kubectl(cluster, `wait job/${name} --for=jsonpath={.status.conditions[1].type} --timeout=60s`);
  return kubectl(cluster, `get job ${name} -ojsonpath={.status.conditions[1].type}`);
}

it('up does not read a file of v1alpha1, and init does not replace it', async () => {
  const earlier = '# not orrery.dev/v1\napiVersion: orrery.dev/v1alpha1\nkind: Cluster\nnodes: 2\n';
  writeFileSync(file, earlier);
  expect(await outcome('init')).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('it exists') });
  expect(read('orrery.yaml')).toBe(earlier);
  expect(await orrery('up bare --bus memory')).not.toContain('orrery.yaml');
});

it('a cluster from flags fails a Job that did not run, and treats fields and PVCs as Kubernetes 1.38 does', async () => {
  expect(await unrunJob('bare', 'tests')).toBe('Failed');
  const volume = 'accessModes: [ReadWriteOnce]';
  writeFileSync(
    join(user.home, 'objects.yaml'),
    `---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: a}, spec: {${volume}, capacity: {storage: 1Gi}, hostPath: {path: /a}}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: a}, spec: {${volume}, resources: {requests: {storage: 1Gi}}}}
---
{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: a}, spec: {selector: {matchLabels: {a: a}},
  updateStrategy: {rollingUpdate: {maxUnavailable: 2}},
  template: {metadata: {labels: {a: a}}, spec: {containers: [{name: a, image: a}]}}}}`,
  );
  await kubectl('bare', 'create -f objects.yaml');
  expect(await kubectl('bare', 'get pvc a -ojsonpath={.spec.storageClassName}')).toBe('orrery-local');
  expect(await kubectl('bare', 'get statefulset a -ojsonpath={..maxUnavailable}')).toBe('2');
  await orrery('down bare');
});

it('up reports a mistake in a file of v1', async () => {
  writeFileSync(file, '\uFEFFapiVersion:orrery.dev/v1\r\nkind: Cluster\r\n', 'utf16le');
  expect(await outcome('up wrong')).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('orrery.yaml') });
});

it('init writes the file and its schema, and keeps the file when it runs again', async () => {
  expect(await orrery('init new/project')).toContain('wrote new/project/orrery.yaml');
  expect(read('new/project/orrery.schema.json')).toBe(await orrery('config schema'));
  const edited = `${read('new/project/orrery.yaml')}bus: memory\nauditPolicy: {apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata}]}\n`;
  writeFileSync(file, edited);
  expect(await orrery('init')).toContain('kept orrery.yaml');
  expect(read('orrery.yaml')).toBe(edited);
});

it('a new cluster takes the file, and an existing one keeps its options', async () => {
  expect(await orrery('up first')).toContain('using orrery.yaml');
  expect(await view('first')).toMatchObject({ ...header, auditPolicy: { kind: 'Policy' } });

  expect(await orrery('up bare --run-strict=false')).toContain('--config orrery.yaml applies it');
  expect(Object.keys(await view('bare'))).not.toContain('auditPolicy');
});

it('the cluster and its forks remember --run-strict=false [long]', async () => {
  await orrery('down bare');
  expect(await orrery('up bare')).toContain('--run-strict=false');
  await orrery('fork lenient --name bare');
  for (const name of ['bare', 'lenient']) {
    expect(await unrunJob(name, 'simulated')).toBe('Complete');
    await orrery(`down ${name} --remove`);
  }
});

it('a fork keeps the version and the configuration [long]', async () => {
  expect(await outcome('fork twin --name first')).toMatchObject({ exitCode: 0, stderr: '' });
  expect(parse(read('.local/state/orrery/twin/cluster.yaml'))).toMatchObject({
    ...header,
    auditPolicy: { kind: 'Policy' },
  });
  await orrery('down twin --remove');
});

it('a deployment and a test cluster get the version and the add-ons [long]', async () => {
  await orrery('deployment write inner --config orrery.yaml');
  expect(JSON.parse(read('inner/node/config/volume-provisioner-node-1.json'))).toHaveProperty('settings');
  expect(JSON.parse(read('inner/apiserver/config/apiserver.json')).settings.kubernetesVersion).toBe('1.38');

  const cluster = await startCluster({ config: join(user.home, 'new/project/orrery.yaml') });
  const { items } = await cluster.api.list(StorageClass).finally(() => cluster.close());
  expect(items.map(({ metadata }) => metadata.name)).toEqual(['orrery-local']);
});

it('a restart reads the file again, where a field or a flag switches a default off [long]', async () => {
  await orrery('down first');
  writeFileSync(file, read('orrery.yaml').replace('# runStrict', 'runStrict'));
  expect((await outcome('up first --classless-volumes preferred')).stderr).toContain('set storageClassName: ""');
  expect(await orrery('up first --control-api off')).not.toContain('is not used');
  expect(await view('first')).toMatchObject({ runStrict: false, controlApi: false });
  await orrery('down first --remove');
});

it('the version that a data directory stores comes before the default [long]', async () => {
  for (const line of ['up later --kubernetes-version 1.37', 'down later', 'up later']) await orrery(line);
  expect(await view('later')).toMatchObject({ kubernetesVersion: '1.37' });
});
