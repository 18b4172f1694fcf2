/** @needs linux */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, expect, it, jest } from '@jest/globals';
import type { ExploreReport } from '@orrery/explore';
import { eventually } from '../support/eventually.ts';
import { create, Explorer, note, operatorsDirectory } from './explorer.ts';

jest.setTimeout(600_000);

const user = new Explorer();
const at = (file = '') => join(user.home, file);
const read = (file?: string) => readFileSync(at(file), 'utf8');
afterEach(() => {
  for (const file of ['starts', 'deletions']) rmSync(at(file), { force: true });
  expect(user.leftovers).toEqual([]);
});
afterAll(() => user.leave());

const steps = [create, { name: 'delete', delete: note }];
const keeper = [
  '--junit',
  'junit.xml',
  '--requeue-wait',
  '100ms',
  '--',
  process.execPath,
  join(operatorsDirectory, 'keeper.mjs'),
];

it.each([
  ['Running', ['ConfigMap default/a is missing']],
  ['Succeeded', []],
])('expects a deleted object back only while its owner has not finished: %s', async (PHASE, headlines) => {
  const file = { steps, env: { PHASE, DELETIONS: 'ignore' } };
  const { findings } = await user.report(file, '--only', 'delete-owned', ...keeper);
  expect(findings.map(({ headline }) => headline)).toEqual(headlines);
});

it('reports eight RBAC denials as one finding after one run, and does not pass when they are accepted', async () => {
  const rules = [{ apiGroups: ['*'], resources: ['notes', 'configmaps'], verbs: ['*'] }];
  const role = { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'ClusterRole', metadata: { name: 'notes' }, rules };
  writeFileSync(at('role.yaml'), JSON.stringify(role));
  const env = { READS: 'pods,secrets,services,nodes', COPIES: '' };
  const file = { steps, manifests: ['crd.yaml', 'role.yaml'], env };
  expect(await user.report(file, ...keeper)).toMatchObject({
    exitCode: 1,
    findings: [{ headline: 'RBAC denies the operator to list nodes and 7 more requests' }],
  });
  expect(read('starts')).toHaveLength(1);

  writeFileSync(at('accepted.txt'), `${read('orrery-findings/new-findings.txt')}Pod default/gone is missing\n`);
  expect(await user.report(file, '--accepted', 'accepted.txt', ...keeper)).toMatchObject({
    exitCode: 3,
    findings: [],
    accepted: [{ identities: { length: 8 } }],
    acceptedNotSeen: ['Pod default/gone is missing'],
  });
});

it('retries a race until it is confirmed, in the shard that has its trial [1 of confirmations]', async () => {
  const env = { DELETIONS: 'ignore,repair,ignore' };
  const report = await user.report({ steps, env }, '--only', 'delete-owned,downtime', '--shard', '1/3', ...keeper);
  expect(report).toMatchObject({
    exitCode: 1,
    findings: [{ identities: ['ConfigMap default/a is missing, after drift'], retries: 2 }],
    unconfirmed: [],
    inOtherShards: 2,
  });
  expect(report.trials.at(-1)?.status).toBe('failed');
});

it('keeps a finding whose confirmation is abandoned, with the files of the run that has shown it [1 of confirmations]', async () => {
  writeFileSync(at('accepted.txt'), 'ConfigMap default/a is missing, after drift');
  const env = { COPIES: 'a,b,c', DELETIONS: 'ignore,ignore,hang' };
  const flags = ['--json', '--only', 'delete-owned', '--accepted', 'accepted.txt'];
  const running = user.explore({ steps, env }, ...flags, ...keeper);
  await eventually('the confirmation hangs', async () => existsSync(at('hanging')));
  const report: ExploreReport = JSON.parse((await running.stop('SIGINT')).stdout);
  expect(report).toMatchObject({
    verdict: 'inconclusive',
    findings: [],
    accepted: [{ headline: 'ConfigMap default/a is missing' }],
    unconfirmed: [{ headline: 'ConfigMap default/b is missing', retries: 0 }],
    notTried: { 'delete-owned': 1 },
  });
  const { log, plan, recording = '' } = report.unconfirmed[0] ?? {};
  expect(read(log)).toBe('deletion 2: ignore\n');
  expect(JSON.parse(read(plan)).chances).toMatchObject([{ target: 'ConfigMap default/b' }]);
  expect(await user.orrery('why', 'configmap/a', '--file', recording)).toContain('explored-operator');
  expect(read('junit.xml')).toContain(
    '<skipped message="unconfirmed, the run ended before a retry: ConfigMap default/b',
  );
});

it.each([
  [['--budget', '1ms', '--strict=false'], 0, 'failures="0" skipped="1"'],
  [['--budget', '3s'], 3, 'failures="1" skipped="0"'],
])('abandons the baseline with %j, and exits with %i', async (flags, code, counts) => {
  const hanging = [
    '--timeout',
    '1h',
    '--junit',
    'junit.xml',
    '--',
    process.execPath,
    '-e',
    'setInterval(() => {}, 1e6)',
  ];
  const { stdout, stderr, exitCode } = await user.explore({}, ...flags, ...hanging).ended;
  expect(stdout).toContain('INCONCLUSIVE: 0 findings in 0 of 3 trials');
  expect(stderr).toContain('the budget ended during the baseline');
  expect(read('junit.xml')).toContain(counts);
  expect(exitCode).toBe(code);
});
