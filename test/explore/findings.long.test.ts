/** @needs linux, go */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { freePort } from '@orrery/testing';
import { orreryScript } from '../support/command-user.ts';
import { repository } from '../support/orrery-command.ts';
import { create, Explorer, note, operatorsDirectory } from './explorer.ts';

jest.setTimeout(1_200_000);

const user = new Explorer();
beforeAll(() => user.build(operatorsDirectory, 'notes'));
afterAll(() => user.leave());

const read = (file: string) => readFileSync(join(user.home, file), 'utf8');
const write = (file: string, value: object) => writeFileSync(join(user.home, file), JSON.stringify(value));
const twoSteps = [create, { name: 'delete', delete: note }];
const headlines = async (file: object, ...args: string[]) =>
  (await user.report(file, ...args)).findings.map(({ headline }) => headline);

it('shrinks a plan, and saves it with a recording, a JUnit report and a command that replays it', async () => {
  const name = 'create <b> & "$(true)"';
  const at = (fault: string, target = '') => ({ fault, step: 0, target, occurrence: 0 });
  const chances = [
    at('downtime'),
    at('error', 'create configmaps in default'),
    at('kill-after-write', 'create configmaps in default'),
  ];
  write('mix.json', { name, steps: [name], chances });
  const flags = ['--replay', 'mix.json', '--junit', 'junit.xml', '--output', "it's here"];
  const { findings } = await user.report(
    { steps: [{ ...create, name }] },
    ...flags,
    '--',
    './notes',
    '-bug',
    'two-writes',
  );
  expect(findings).toMatchObject([{ faults: ['kill-after-write'] }]);
  const { story = '', recording = '' } = findings[0] ?? {};
  expect(story).toMatch(/controller {2}create configmaps in default: hello\n.*FAULT +the operator is killed/);
  expect(read('junit.xml')).toContain('tests="4" failures="1"');
  expect(read('junit.xml')).toContain('name="create &#60;b&#62; &#38; &#34;$(true)&#34;"');
  expect(await user.orrery('why', 'configmap/hello', '--file', recording)).toContain('explored-operator');
  const replay = /^Replay: +orrery explore(.*)/m.exec(story)?.[1] ?? '';
  expect(await user.run('sh', '-c', `"$ORRERY" explore --jobs 1 ${replay.replace(' -bug', '')}`)).toContain(
    '0 findings in 4 of 4 trials',
  );
});

it('reports hot-loop in a calm run', async () => {
  expect(await headlines({}, '--', './notes', 'hot-loop')).toEqual(['the operator is in a hot loop']);
});

it('reports stuck-finalizer in a calm run, with its diagnosis', async () => {
  const { findings } = await user.report({}, '--', './notes', 'stuck-finalizer');
  expect(findings).toMatchObject([{ headline: 'Note default/hello is stuck on the finalizer example.com/cleanup' }]);
  expect(findings[0]?.story).toMatch(/Failing or waiting at the end:\n.*Note hello .*example.com\/cleanup/);
});

it('binds the roles of the manifests, and reports what they deny', async () => {
  const rules = [
    { apiGroups: ['*'], resources: ['notes', 'leases', 'events'], verbs: ['*'] },
    { apiGroups: [''], resources: ['configmaps'], verbs: ['list', 'watch'] },
  ];
  write('role.yaml', {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRole',
    metadata: { name: 'notes' },
    rules,
  });
  expect(
    await headlines({ manifests: ['crd.yaml', 'role.yaml'], steps: twoSteps }, '--', './notes', 'two-writes'),
  ).toEqual(['RBAC denies the operator to create configmaps']);
});

it.each([
  [
    { steps: [{ ...create, check: 'objects["ConfigMap default/hello"].data.format == "html"' }] },
    'the check of "create" does not hold',
  ],
  [
    { always: ['"Note default/hello" in objects', '"ConfigMap default/hello-copy" in objects'] },
    'always[1] does not hold',
  ],
])("evaluates the user's checks: %j", async (file, headline) => {
  expect(await headlines(file, '--', './notes', 'two-writes')).toEqual([headline]);
});

it('runs one trial at a time for an operator with a fixed port', async () => {
  const probe = `127.0.0.1:${await freePort()}`;
  const flags = ['--jobs', '2', '--only', 'lost-node', '--requeue-wait', '3s'];
  const { trials, stderr, exitCode } = await user.report(
    { steps: twoSteps },
    ...flags,
    '--',
    './notes',
    '-probe',
    probe,
    'two-writes',
  );
  expect(stderr).toContain('trials run one at a time');
  expect([exitCode, trials.length]).toEqual([3, 3]);
});

it("takes a kubebuilder project with webhooks to the guide's first finding", async () => {
  for (const path of ['examples/controller-runtime', 'clients/go'])
    cpSync(join(repository, path), join(user.home, path), { recursive: true });
  const source = 'examples/controller-runtime/internal/controller/website_controller.go';
  writeFileSync(join(user.home, source), read(source).replace('.Owns(&appsv1.Deployment{})', ''));
  await user.build(join(user.home, 'examples/controller-runtime/cmd'), 'manager');
  const command =
    'cd examples/controller-runtime && "$0" explore --only delete-owned --requeue-wait 500ms -- ../../manager';
  const { stdout } = await user.start('sh', '-c', command, orreryScript).ended;
  expect(stdout).toContain('FINDING: Deployment default/shop is missing, after delete-owned');
  // The sample has no replicas: they are the webhook's default.
  expect(stdout).toContain('Pod default/shop-*: 2 → 0 objects');
});
