/** @needs go, kubectl */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { orreryScript, User } from '../../support/command-user.ts';
import { goProgram } from '../../support/go-program.ts';

jest.setTimeout(1_200_000);

const sources = join(import.meta.dirname, '../../explore/operators');
const user = new User();
const kubectl = (...args: string[]) => user.run('kubectl', '--kubeconfig=.orrery/kubeconfig', ...args);
const note = (text: string) => ({
  apiVersion: 'example.com/v1',
  kind: 'Note',
  metadata: { name: 'a' },
  spec: { text },
});
const spec = {
  question: 'Is the text reported?',
  setup: [note('one')],
  changes: [{ after: '1s', patch: note('two') }],
  probes: [{ kind: 'object', resource: 'notes', name: 'a', expression: 'object.status.text == object.spec.text' }],
  recovery: '40s',
};

beforeAll(async () => {
  await user.orrery('up', '--bus=memory', '--port=0');
  await kubectl('apply', '-f', join(sources, 'crd.yaml'));
  await kubectl('create', 'serviceaccount', 'operator');
  await kubectl(
    'create',
    'clusterrolebinding',
    'operator',
    '--clusterrole=cluster-admin',
    '--serviceaccount=default:operator',
  );
  const config = JSON.parse(await kubectl('config', 'view', '--raw', '-o', 'json'));
  config.users[0].user = { token: (await kubectl('create', 'token', 'operator')).trim() };
  writeFileSync(join(user.home, 'account'), JSON.stringify(config));
  writeFileSync(join(user.home, 'experiment.yaml'), JSON.stringify({ metadata: { name: 'edit' }, spec }));
});
afterAll(() => user.leave());

it.each([
  ['passes a correct operator', '-bug=false', [], 0, /Passed: 9 of 9 cells ran/],
  [
    'finds one that drops an error',
    '-bug',
    ['--faults=api-conflict'],
    1,
    /api-conflict user=.*: Failed.*\n {2}"notes\/a: /,
  ],
])("a sweep of controller-runtime's API user %s", async (_, bug, flags, code, output) => {
  const operator = user.start(await goProgram(sources, 'build'), '-kubeconfig=account', bug, 'dropped-error');
  try {
    await operator.prints(/Starting workers/);
    const client = 'user=system:serviceaccount:default:operator';
    const { exitCode, stdout } = await user.start(
      orreryScript,
      'chaos',
      'sweep',
      client,
      '--with=experiment.yaml',
      ...flags,
    ).ended;
    expect([stdout, exitCode]).toEqual([expect.stringMatching(output), code]);
  } finally {
    await operator.stop();
  }
});
