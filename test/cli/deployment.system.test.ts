import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { recordImages, recordStorageReplicas } from '@orrery/deploy';
import { parse } from 'yaml';
import { orreryScript, User } from '../support/command-user.ts';

jest.setTimeout(120_000);

const user = new User();
const state = () => JSON.parse(readFileSync(join(user.home, 'inner/deployment.json'), 'utf8'));

beforeAll(async () => {
  await user.orrery('deployment', 'write', 'inner', '--nodes', '2', '--spare-nodes', '1');
});
afterAll(() => user.leave());

it('keeps the flags, keys, storage members, tags and own overlays of a directory that is written again', async () => {
  const { passwordKey } = state();
  await recordStorageReplicas(join(user.home, 'inner'), 3);
  await recordImages(join(user.home, 'inner'), [
    { program: 'scheduler', tag: '1e3' },
    { program: 'kubelet', tag: 'no' },
  ]);
  const own = 'resources: [config]\nnamePrefix: my-\n';
  writeFileSync(join(user.home, 'inner/scheduler/kustomization.yaml'), own);
  const output = await user.orrery('deployment', 'write', 'inner', '-n', 'lab', '--json');
  expect(JSON.parse(output)).toEqual({ directory: 'inner' });
  expect(state()).toMatchObject({ passwordKey, flags: { nodes: '2', namespace: 'lab' } });
  const read = (file: string) => parse(readFileSync(join(user.home, 'inner', file), 'utf8'));
  expect(read('storage/config/kustomization.yaml').replicas).toEqual([{ name: 'storage', count: 3 }]);
  expect(read('scheduler/config/kustomization.yaml').images).toMatchObject([{ newTag: '1e3' }]);
  expect(read('scheduler/kustomization.yaml')).toEqual(parse(own));
  expect(read('values.yaml').components).toMatchObject({
    storage: { replicas: 3, image: { tag: '0.6.0' } },
    scheduler: { image: { tag: '1e3' } },
    node: { images: { kubelet: { tag: 'no' }, 'container-runtime': { tag: '0.6.0' } } },
  });
  expect(read('compose.yaml').services['kubelet-node-2'].image).toBe('orrery.local/kubelet:no');
});

it('keeps the keys when a second run cannot write', async () => {
  const before = state();
  const command = [orreryScript, 'deployment', 'write', 'inner'];
  const { stderr } = await user.start('sh', '-c', 'ulimit -f 0; exec "$@"', 'sh', ...command).ended;
  expect(stderr).toContain('EFBIG');
  expect(state()).toEqual(before);
});

it('says so when a command does not act on the deployment that KUBECONFIG names', async () => {
  const { stderr } = await user.start('env', 'KUBECONFIG=inner/kubeconfig', orreryScript, 'backup', 'saved').ended;
  expect(stderr).toMatch(/not the one that KUBECONFIG names; .* add --deployment inner\n/);
});

it.each([
  ['kubelet', 'node/config/kubelet-node-4.json', [], /node-4 stays idle: .*--spare-nodes/],
  [
    'recorder',
    'recorder/config/recorder.json',
    ['instance=recorder-2', 'settings.byteMax=1'],
    /did you mean .*bytesMax.*\n.*recorder-2 stays idle/,
  ],
])('a %s that was scaled too far says so, and waits [long]', async (program, file, fields, expected) => {
  expect(readFileSync(join(user.home, 'inner/nats/config/access.conf'), 'utf8')).toContain('kubelet-node-3');
  const flags = [...fields, 'probePort=0', 'metricsPort=null', `folder=${user.home}`].map((field) => `--set=${field}`);
  const child = spawn(process.execPath, [
    join(orreryScript, `../../dist/programs/${program}.js`),
    join(user.home, 'inner', file),
    ...flags,
  ]);
  let log = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk) => {
      log += chunk;
      if (log.includes('stays idle')) child.kill();
    });
  expect([(await once(child, 'close'))[0], log]).toEqual([0, expect.stringMatching(expected)]);
});

it.each([
  ['write .', '. is not empty and holds no deployment'],
  ['write inner --topology ha', 'inner has the topology dev'],
  ['write other --nodes many', '--nodes is 0 to 20, not "many"'],
  ['scale-storage inner 6', 'takes 1 to 5 storage members, not "6"'],
  ['images other', 'other holds no deployment'],
  ['images inner --push', '--push needs a registry'],
  ['images inner schedular', 'and no "schedular"'],
  ['images inner nats --tag a:b', '--tag takes'],
])('rejects orrery deployment %s [2 of mistakes]', async (args, reason) => {
  const outcome = await user.start(orreryScript, 'deployment', ...args.split(' ')).ended;
  expect(outcome).toEqual({ exitCode: 2, stdout: '', stderr: expect.stringContaining(reason) });
});

it("suggests the checkout's bundler for sources that Node cannot run, but not for a missing file [long]", async () => {
  const write = () => user.start(orreryScript, 'deployment', 'write', 'other', '--service', 'mine.ts').ended;
  const missing = await write();
  expect(missing).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('mine.ts: there is no such file') });
  expect(missing.stderr).not.toContain('checkout');
  writeFileSync(join(user.home, 'mine.ts'), '@Module({}) export class Mine {}');
  expect((await write()).stderr).toContain('use npm run deployment in a checkout');
});
