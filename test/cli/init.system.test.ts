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
const defaultClassOf = (name: string) =>
  user.run(kubectlPath(), `--kubeconfig=.local/state/orrery/${name}/kubeconfig`, 'get', 'sc/orrery-local', '-oyaml');
afterAll(() => user.leave());

const defaults = { kubernetesVersion: '1.36', runStrict: true, controlApi: true, classlessVolumes: 'ignored' };
const preference = 'simulation.orrery.dev/prefer-classless-volumes';

it('up does not read a file of v1alpha1, and init does not replace it', async () => {
  const earlier = '# not orrery.dev/v1\napiVersion: orrery.dev/v1alpha1\nkind: Cluster\nnodes: 2\n';
  writeFileSync(file, earlier);
  expect(await outcome('init')).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('it exists') });
  expect(read('orrery.yaml')).toBe(earlier);
  expect(await orrery('up bare --bus memory')).not.toContain('orrery.yaml');
  expect(Object.keys(await view('bare'))).not.toContain('runStrict');
  expect(await defaultClassOf('bare')).toContain(preference);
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
  expect(await view('first')).toMatchObject({ apiVersion: 'orrery.dev/v1alpha1', ...defaults });
  expect(await defaultClassOf('first')).not.toContain(preference);

  expect(await orrery('up bare')).toContain('--config orrery.yaml applies it');
  expect(Object.keys(await view('bare'))).not.toContain('runStrict');
  await orrery('down bare --remove');
});

it('a fork keeps the defaults and the configuration, as explicit values', async () => {
  expect(await outcome('fork twin --name first')).toMatchObject({ exitCode: 0, stderr: '' });
  expect(parse(read('.local/state/orrery/twin/cluster.yaml'))).toMatchObject({
    apiVersion: 'orrery.dev/v1alpha1',
    ...defaults,
    auditPolicy: { kind: 'Policy' },
  });
  await orrery('down twin --remove');
});

it('a deployment and a test cluster get the defaults that they can have, and the add-ons', async () => {
  await orrery('deployment write inner --config orrery.yaml');
  const { settings } = JSON.parse(read('inner/node/config/volume-provisioner-node-1.json'));
  expect(settings).toMatchObject({ ignoresClasslessVolumes: true });
  expect(JSON.parse(read('inner/apiserver/config/apiserver.json')).settings.kubernetesVersion).toBe('1.36');

  const cluster = await startCluster({ config: join(user.home, 'new/project/orrery.yaml') });
  const { items } = await cluster.api.list(StorageClass).finally(() => cluster.close());
  expect(items.map(({ metadata }) => metadata.annotations?.[preference])).toEqual([undefined]);
});

it('a restart reads the file again, where a field or a flag switches a default off', async () => {
  await orrery('down first');
  writeFileSync(file, read('orrery.yaml').replace('# runStrict', 'runStrict'));
  expect(await orrery('up first --classless-volumes preferred')).not.toContain('is not used');
  const { runStrict, classlessVolumes, controlApi } = await view('first');
  expect([runStrict, classlessVolumes, controlApi]).toEqual([undefined, undefined, true]);
  expect(await defaultClassOf('first')).toContain(preference);
  await orrery('down first --remove');
});

it('the version that a data directory stores comes before the default', async () => {
  for (const line of ['up later --kubernetes-version 1.37', 'down later', 'up later']) await orrery(line);
  expect(await view('later')).toMatchObject({ kubernetesVersion: '1.37', controlApi: true });
});
