/** @needs linux */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, expect, it, jest } from '@jest/globals';
import type { ExploreReport } from '@orrery/explore';
import { create, Explorer, note, operatorsDirectory } from './explorer.ts';

jest.setTimeout(600_000);

const user = new Explorer();
afterEach(() => expect(user.leftovers).toEqual([]));
afterAll(() => user.leave());

const publisher = ['--', process.execPath, join(operatorsDirectory, 'publisher.mjs')];
const steps = [create, { name: 'delete', delete: note }];
const titlesOf = ({ findings }: ExploreReport) => findings.map(({ title }) => title).sort();

// Cluster-scoped, with a sample that names a namespace, and a schema that declares nothing.
const crd = readFileSync(join(user.home, 'crd.yaml'), 'utf8').replace('Namespaced', 'Cluster');
writeFileSync(
  join(user.home, 'loose.yaml'),
  crd.replace(/properties:\n.*/s, 'x-kubernetes-preserve-unknown-fields: true\n'),
);
const sample = { ...note, metadata: { name: 'hello', namespace: 'office' }, spec: { text: 'first' }, footer: 'page 1' };
const loose = {
  manifests: ['loose.yaml'],
  steps: [
    { name: 'create', apply: sample },
    { name: 'delete', delete: sample },
  ],
};

it('generates an update from a sample without a schema, strikes it, and replays that [long]', async () => {
  const report = await user.report(loose, '--only', 'field,api-error', ...publisher, 'reports-early', 'first-footer');
  expect(titlesOf(report)).toEqual([
    'ConfigMap default/hello data.footer does not follow an update, after a change of footer',
    'ConfigMap default/hello has the wrong data.text, after api-error in a generated update',
  ]);
  expect(report).toMatchObject({
    exitCode: 1,
    core: { gaps: [], updates: { Note: expect.arrayContaining(['spec.text']) } },
  });
  expect(report.trials.filter(({ isReused }) => isReused).map(({ status }) => status)).toContain('passed');
  expect(report.trials.filter(({ isReused, status }) => isReused && status === 'failed')).toEqual([]);

  const replay = ['--replay', report.findings.find(({ faults }) => faults.length > 0)?.plan ?? ''];
  expect(await user.report(loose, ...replay, ...publisher)).toMatchObject({ exitCode: 0, faults: { error: 1 } });
});

it('finds what goes wrong in each situation', async () => {
  const report = await user.report(
    { steps },
    '--only',
    'situation',
    ...publisher,
    'new-salt',
    'replaces',
    'no-owner',
    'one-role',
  );
  expect(titlesOf(report)).toEqual([
    'ClusterRoleBinding hello has the wrong subjects[hello].namespace, after a second instance in another namespace',
    'ClusterRoleBinding second is left over, after a second instance',
    'reconciles keep changing Secret default/hello, after a resync',
    "the operator deletes ServiceAccount default/hello, after another controller's addition",
  ]);
  expect(report.exitCode).toBe(1);
});

it('reports an update of an immutable field that only the log tells of [long]', async () => {
  const field = { object: note, field: 'spec.title', edits: [{ text: 'retitle', patch: { spec: { title: 'Bye' } } }] };
  writeFileSync(join(user.home, 'plan.json'), JSON.stringify({ name: 'one', steps: ['create'], chances: [], field }));
  expect(titlesOf(await user.report({}, '--replay', 'plan.json', ...publisher, 'secret-type'))).toEqual([
    'the operator tries to change an immutable field of Secret default/hello, after a change of spec.title',
  ]);
});

const baselineOnly = ['--only', 'lost-node', '--requeue-wait', '2s'];

it('reports writes that trigger each other slowly, and a hidden variable, as confirmed by the runs of the baseline [long]', async () => {
  expect(await user.report({ steps }, ...baselineOnly, ...publisher, 'stamps', 'shared-env')).toMatchObject({
    findings: [
      { headline: 'the operator defines WORKER more than once in a PodTemplate', retries: 0 },
      { headline: 'the operator writes Note default/hello in an endless loop', retries: 0 },
    ],
    exitCode: 1,
  });
});

it('takes the same writes for no loop if a timer makes them [long]', async () => {
  const report = await user.report({ steps }, ...baselineOnly, ...publisher, 'heartbeat');
  expect(report).toMatchObject({ findings: [], unconfirmed: [], trials: { length: 3 } });
});

it('completes the core plan of a correct operator, and says so first [long]', async () => {
  const { stdout, exitCode } = await user.explore(
    {},
    '--require-core',
    '--jobs',
    '2',
    '--requeue-wait',
    '1s',
    ...publisher,
  ).ended;
  expect(stdout).toMatch(
    /^The core plan was completed: \d+ trials.*, with an update of \d fields? of Note\.\n0 findings in (\d+) of \1 /m,
  );
  expect(exitCode).toBe(0);
});

it('is inconclusive with --require-core if the budget ends first', async () => {
  const { stdout, stderr, exitCode } = await user.explore({}, '--require-core', '--budget', '1ms', ...publisher).ended;
  expect(stdout).toMatch(/^The core plan was NOT completed: /);
  expect(stderr).toContain('the core plan was not completed');
  expect(exitCode).toBe(3);
});
