/** @ordered @needs kubectl */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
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

const kubeconfigOf = (name: string) => `--kubeconfig=.local/state/orrery/${name}/kubeconfig`;

async function admitsPrivilegedPods(name: string): Promise<boolean> {
  const { exitCode, stderr } = await user.start(
    kubectlPath(),
    kubeconfigOf(name),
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

it('a fork keeps the configuration without being asked, also after its files are gone and it has restarted [long]', async () => {
  rmSync(join(user.home, 'admission.json'));
  expect(await outcome('fork twin --name first')).toMatchObject({ exitCode: 0, stderr: '' });
  for (const line of ['down twin', 'up twin']) await orrery(line);
  expect(await admitsPrivilegedPods('twin')).toBe(false);
  await orrery('down twin --remove');
});

it('a deployment takes the same file, and keeps its contents for the next run [long]', async () => {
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

it('the next start reads the file again [long]', async () => {
  await orrery('down first');
  write('orrery.json', { ...config, kubeletConfig: undefined });
  await orrery('up first');
  expect(await view('first')).toEqual(expect.not.objectContaining({ kubeletConfig: expect.anything() }));
  await orrery('down first --remove');
});

const password = btoa('made-up-password');
const storedPassword = (name: string) =>
  user.run(kubectlPath(), kubeconfigOf(name), 'get', 'secret', 'db', '-o=jsonpath={.data.password}');

/** The files of the user and of all clusters that have the Secret in plain text. */
function leaks(): string[] {
  return readdirSync(user.home, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((path) => existsSync(path) && readFileSync(path).includes(password));
}

it('the snapshots and forks of a cluster from flags keep its encryption and admission [long]', async () => {
  write('keys.json', config.encryptionProviderConfig);
  await orrery(
    'up flags --bus memory --without dashboard --admission-control-config-file admission.json --encryption-provider-config keys.json',
  );
  await user.run(
    kubectlPath(),
    kubeconfigOf('flags'),
    'create',
    'secret',
    'generic',
    'db',
    `--from-literal=password=${atob(password)}`,
  );
  await orrery('snapshot save one --name flags');
  await user.run(kubectlPath(), kubeconfigOf('flags'), 'delete', 'secret', 'db');
  await orrery('snapshot restore one --name flags');
  expect(await outcome('fork twin --snapshot one --name flags')).toMatchObject({ exitCode: 0, stderr: '' });
  await orrery('snapshot restore one --name twin');
  expect([await storedPassword('flags'), await storedPassword('twin')]).toEqual([password, password]);
  expect([await admitsPrivilegedPods('twin'), leaks()]).toEqual([false, []]);
  await orrery('down twin --remove');
});

it('its snapshot file needs the keys, unless it is exported with --decrypt [long]', async () => {
  await orrery('snapshot export one one.orrery --name flags');
  expect((await outcome('up file --from one.orrery')).stderr).toContain(
    "add its original's --encryption-provider-config",
  );
  write('other.json', JSON.parse(JSON.stringify(config.encryptionProviderConfig).replace('"one"', '"two"')));
  expect((await outcome('up file --from one.orrery --encryption-provider-config other.json')).stderr).toContain(
    'cannot be decrypted',
  );
  await orrery('up file --from one.orrery --encryption-provider-config keys.json');
  expect([await storedPassword('file'), leaks()]).toEqual([password, []]);
  await orrery('down file --remove');

  await orrery('snapshot export one one.orrery --force --decrypt --name flags');
  expect(leaks()).toEqual([join(user.home, 'one.orrery')]);
  rmSync(join(user.home, 'one.orrery'));
});

it('a fork with --same-config=false names what it drops, and encrypts its snapshots once it has keys [long]', async () => {
  const { stderr } = await outcome('fork plain --snapshot one --same-config=false --name flags');
  expect(stderr).toMatch(/dropped .*--without, --admission-control-config-file, --encryption-provider-config: /);
  expect(await admitsPrivilegedPods('plain')).toBe(true);
  const snapshotLeaks = () => leaks().filter((path) => path.includes('snapshots'));
  expect(snapshotLeaks()).toHaveLength(1);

  const { resources, ...header } = config.encryptionProviderConfig;
  const reading = resources.map((rule) => ({ ...rule, providers: [...rule.providers, { identity: {} }] }));
  write('later.json', { ...header, resources: reading });
  for (const line of [
    'down plain',
    'up plain --encryption-provider-config later.json',
    'snapshot restore one --name plain',
  ])
    await orrery(line);
  expect([await storedPassword('plain'), snapshotLeaks()]).toEqual([password, []]);
  await orrery('down plain --remove');
});

it('its restored backup keeps the configuration, whose files are gone [long]', async () => {
  await orrery('backup saved --name flags');
  await orrery('down flags --remove');
  for (const file of ['admission.json', 'keys.json']) rmSync(join(user.home, file));

  expect((await outcome('restore saved --name bare --same-config=false')).stderr).toMatch(
    /dropped .*--admission-control-config-file: /,
  );
  expect((await outcome('restore saved --name again')).stderr).toBe('');
  await orrery('up again');
  expect([await admitsPrivilegedPods('again'), await storedPassword('again'), leaks()]).toEqual([false, password, []]);
});

it("git ignores the keys and objects of all of them, and none of the user's files [needs git] [long]", async () => {
  await orrery('down again');
  const again = join(user.home, '.local/state/orrery/again');
  // An earlier release has written none.
  writeFileSync(join(again, '.gitignore'), '/draft.txt');
  for (const name of ['draft.txt', 'notes.txt']) writeFileSync(join(again, name), '');
  await orrery('up again');
  await user.run('git', 'init', '--quiet');
  const untracked = await user.run(
    'git',
    'ls-files',
    '--others',
    '--exclude-standard',
    'saved',
    'inner',
    '.local/state/orrery',
  );
  expect(untracked.trim().split('\n')).toEqual(
    ['.gitignore', 'notes.txt'].map((name) => `.local/state/orrery/again/${name}`),
  );
});
