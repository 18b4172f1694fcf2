/** @needs nats-server, kubectl */
import { randomBytes } from 'node:crypto';
import { cpSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { orreryScript, User } from '../../support/command-user.ts';
import { kubectlPath } from '../../support/kubectl-versions.ts';

const user = new User();
const inHome = (...path: string[]) => join(user.home, ...path);
/** With a copy of the kubeconfig that the first cluster wrote. */
const kubectl = (...args: string[]) => user.run(kubectlPath(), '--kubeconfig=first.conf', ...args);
const refusal = async (...args: string[]) => (await user.start(orreryScript, ...args).ended).stderr;

beforeAll(async () => {
  const key = { name: 'one', secret: randomBytes(32).toString('base64') };
  const resources = [{ resources: ['secrets'], providers: [{ aescbc: { keys: [key] } }] }];
  const encryption = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources };
  writeFileSync(inHome('keys.json'), JSON.stringify(encryption));
  const up = await user.orrery(
    'up',
    'first',
    '--containers=simulated',
    '--encryption-provider-config=keys.json',
    '--json',
  );
  cpSync(JSON.parse(up).kubeconfig, inHome('first.conf'));
  await kubectl('create', 'secret', 'generic', 'kept', '--from-literal=word=treasure');
  await user.orrery('backup', 'saved', '--name=first');
  await kubectl('create', 'configmap', 'later');
}, 90_000);
afterAll(() => user.leave(), 60_000);

describe('orrery backup and orrery restore [ordered]', () => {
  it('keep the backup from others, and never replace anything', async () => {
    expect(statSync(inHome('saved')).mode & 0o777).toBe(0o700);
    expect(await refusal('backup', 'saved', '--name=first')).toContain('exists already');
    expect(await refusal('restore', 'saved', '--name=first')).toContain('is not empty');
    expect(await refusal('up', 'first', '--topology=ha', '--bus=memory')).toContain('needs --bus nats');
  }, 30_000);

  it('fail when the saved keys do not decrypt the saved objects', async () => {
    const keys = readFileSync(inHome('keys.json'), 'utf8');
    writeFileSync(inHome('keys.json'), keys.replace('"one"', '"two"'));
    const backUp = (...args: string[]) => user.start(orreryScript, 'backup', ...args, '--name=first').ended;
    const outcomes = [await backUp('lacking'), await backUp('lacking', '--allow-incomplete')];
    writeFileSync(inHome('keys.json'), keys);
    const stderr = expect.stringMatching(/keys do not decrypt \S+\/secrets\/default\/kept\./);
    expect([...outcomes, await backUp('whole')]).toMatchObject([
      { exitCode: 1, stderr },
      { exitCode: 0, stderr },
      { exitCode: 0, stderr: '' },
    ]);
  }, 30_000);

  it.each([
    ['certificates.json', '{}', 'certificates.json is not as it was saved'],
    ['backup.json', '{"format":2}', 'has format 2; this version reads format 1'],
    ['backup.json', 'null}', 'has no backup.json that is JSON'],
    ['storage.db', 'x'.repeat(5000), 'the file is no backup'],
  ])(
    'refuse a backup whose %s is damaged, and leave nothing',
    async (file, content, message) => {
      cpSync(inHome('saved'), inHome('damaged'), { recursive: true });
      writeFileSync(inHome('damaged', file), content);
      expect(await refusal('restore', 'damaged', '--data=new')).toContain(message);
      expect(readdirSync(user.home, { recursive: true }).filter((path) => String(path).startsWith('new/'))).toEqual([]);
    },
    30_000,
  );

  it('bring a lost cluster back on three machines, for the same clients and with its encrypted Secrets [long]', async () => {
    await user.orrery('down', 'first');
    expect(await refusal('up', 'first', '--topology=ha')).toContain('was made without --topology ha');
    await user.orrery('down', 'first', '--remove');
    rmSync(inHome('keys.json'));
    expect(readFileSync(inHome('saved/storage.db')).includes('treasure')).toBe(false);

    const { start } = JSON.parse(await user.orrery('restore', 'saved', '--name=again', '--topology=ha', '--json'));
    await user.orrery(...start.slice(1), '--controller-manager-port=0', '--scheduler-port=0');
    expect(atob(await kubectl('get', 'secret', 'kept', '-o=jsonpath={.data.word}'))).toBe('treasure');
    expect(await kubectl('get', 'configmaps', '-o=name')).not.toContain('later');
    expect(await user.orrery('status', 'again')).toContain('storage-3');
  }, 120_000);
});
