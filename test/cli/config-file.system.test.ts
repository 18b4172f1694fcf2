/** @ordered @needs kubectl */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it, jest } from '@jest/globals';
import { parse } from 'yaml';
import { orreryScript, User } from '../support/command-user.ts';
import { kubectlPath } from '../support/kubectl-versions.ts';

jest.setTimeout(120_000);

const user = new User();
const write = (name: string, content: object) => writeFileSync(join(user.home, name), JSON.stringify(content));
const orrery = (line: string) => user.orrery(...line.split(' '));
const outcome = (line: string) => user.start(orreryScript, ...line.split(' ')).ended;
const view = async (name: string) => parse(await orrery(`config view ${name}`));
afterAll(() => user.leave());

const key = btoa('0123456789abcdef0123456789abcdef');
const admission = {
  apiVersion: 'apiserver.config.k8s.io/v1',
  kind: 'AdmissionConfiguration',
  plugins: [
    {
      name: 'PodSecurity',
      configuration: {
        apiVersion: 'pod-security.admission.config.k8s.io/v1',
        kind: 'PodSecurityConfiguration',
        defaults: { enforce: 'baseline' },
        exemptions: { namespaces: ['kube-system'] },
      },
    },
  ],
};
const config = {
  apiVersion: 'orrery.dev/v1alpha1',
  kind: 'Cluster',
  bus: 'memory',
  nodes: 3,
  without: ['dashboard'],
  admissionControlConfigFile: 'admission.json',
  kubeletConfig: { maxPods: 17 },
  encryptionProviderConfig: {
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'EncryptionConfiguration',
    resources: [{ resources: ['secrets'], providers: [{ aescbc: { keys: [{ name: 'one', secret: key }] } }] }],
  },
};

async function admitsPrivilegedPods(name: string): Promise<boolean> {
  const kubeconfig = `--kubeconfig=.local/state/orrery/${name}/kubeconfig`;
  const { exitCode, stderr } = await user.start(
    kubectlPath(),
    kubeconfig,
    'run',
    'root',
    '--image=app',
    '--privileged',
    '--dry-run=server',
  ).ended;
  if (exitCode !== 0) expect(stderr).toContain('violates PodSecurity');
  return exitCode === 0;
}

it('up names the line of a mistake', async () => {
  writeFileSync(join(user.home, 'wrong.yaml'), 'apiVersion: orrery.dev/v1alpha1\nkind: Cluster\nnode: 2\n');
  expect(await outcome('up wrong --config wrong.yaml')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('wrong.yaml:3: unknown field "node"; did you mean "nodes"'),
  });
});

it('flags override the file, and config view shows the result without the keys', async () => {
  write('admission.json', admission);
  write('orrery.json', config);
  await orrery('up first --config orrery.json --nodes 2');
  const shown = await view('first');
  expect(shown).toMatchObject({ nodes: 2, kubeletConfig: { maxPods: 17 }, admissionControlConfigFile: admission });
  expect(JSON.stringify(shown)).not.toContain(key);
  const { properties } = JSON.parse(await orrery('config schema'));
  expect(Object.keys(properties)).toEqual(expect.arrayContaining(Object.keys(shown)));
});

it('a fork keeps the configuration without being asked, also after its files are gone and it has restarted', async () => {
  rmSync(join(user.home, 'admission.json'));
  expect(await outcome('fork twin --name first')).toMatchObject({ exitCode: 0, stderr: '' });
  for (const line of ['down twin', 'up twin']) await orrery(line);
  expect(await admitsPrivilegedPods('twin')).toBe(false);
  await orrery('down twin --remove');
});

it('a deployment takes the same file, and keeps its contents for the next run', async () => {
  write('admission.json', admission);
  const { stderr } = await outcome(
    'deployment write inner --config orrery.json --kubernetes-version 1.35 --topology single',
  );
  expect(stderr).toContain('dropped --bus memory: a deployment runs on NATS');
  await orrery('deployment write inner --reset kubelet-config');
  const settings = (path: string) => JSON.parse(readFileSync(join(user.home, 'inner', path), 'utf8')).settings;
  expect(settings('apiserver/config/apiserver.json')).toMatchObject({
    kubernetesVersion: '1.35',
    admission: { configuration: { PodSecurity: { defaults: { enforce: 'baseline' } } } },
    encryption: { configuration: config.encryptionProviderConfig },
  });
  expect(readdirSync(join(user.home, 'inner/node/config'))).toContain('kubelet-node-3.json');
  expect(JSON.stringify(settings('node/config/kubelet-node-3.json'))).not.toContain('"maxPods":17');
  expect((await outcome('deployment write inner --kubernetes-version 1.34')).stderr).toContain('cannot be downgraded');
});

it('the next start reads the file again', async () => {
  await orrery('down first');
  write('orrery.json', { ...config, kubeletConfig: undefined });
  await orrery('up first');
  expect(await view('first')).toEqual(expect.not.objectContaining({ kubeletConfig: expect.anything() }));
  await orrery('down first --remove');
});

it('the copies of a cluster from flags name what they drop, and keep it with --same-config', async () => {
  await orrery('up flags --bus memory --without dashboard --admission-control-config-file admission.json');
  await orrery('backup saved --name flags');
  const dropped = /dropped .*--without, --admission-control-config-file: --same-config keeps them/;
  expect((await outcome('fork plain --name flags')).stderr).toMatch(dropped);
  expect(await admitsPrivilegedPods('plain')).toBe(true);
  for (const name of ['plain', 'flags']) await orrery(`down ${name} --remove`);
  rmSync(join(user.home, 'admission.json'));

  expect((await outcome('restore saved --name bare')).stderr).toMatch(dropped);
  expect((await outcome('restore saved --name again --same-config')).stderr).toBe('');
  await orrery('up again');
  expect(await admitsPrivilegedPods('again')).toBe(false);
});
