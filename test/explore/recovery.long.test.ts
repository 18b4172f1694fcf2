/** @needs linux, git */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it, jest } from '@jest/globals';
import { Explorer, note, operatorsDirectory } from './explorer.ts';

jest.setTimeout(600_000);

const user = new Explorer();
afterAll(() => user.leave());

const steps = [
  { name: 'create', apply: { ...note, spec: { text: 'valid' } } },
  { name: 'delete', delete: note },
];
const landlord = ['--', process.execPath, join(operatorsDirectory, 'landlord.mjs')];
const explore = (...args: string[]) =>
  user.report({ steps, nodes: 1 }, '--only', 'field,situation,missed-states', ...landlord, ...args);

it('finds an operator that does not recover from one reverted change, fails for it, and keeps its log out of git', async () => {
  const field = { object: note, field: 'spec.draft', edits: [{ text: 'draft', patch: { spec: { draft: true } } }] };
  writeFileSync(join(user.home, 'plan.json'), JSON.stringify({ name: 'one', steps: ['create'], chances: [], field }));
  const flags = ['--replay', 'plan.json', '--junit', 'junit.xml'];
  const { findings, exitCode } = await user.report({ steps, nodes: 1 }, ...flags, ...landlord);
  expect(findings).toMatchObject([{ headline: 'Note default/hello keeps phase=Degraded after a revert' }]);
  expect([exitCode, readFileSync(join(user.home, 'junit.xml'), 'utf8')]).toEqual([
    1,
    expect.stringContaining('failures="1"'),
  ]);
  writeFileSync(join(user.home, 'orrery-findings/notes.txt'), '');
  await user.run('git', 'init', '--quiet');
  const untracked = await user.run('git', 'ls-files', '--others', '--exclude-standard', 'orrery-findings');
  expect(untracked.trim()).toBe('orrery-findings/notes.txt');
});

it('finds an operator that does not recover, or breaks what worked [long]', async () => {
  const { findings, exitCode } = await explore();
  expect(findings.map(({ title }) => title).sort()).toEqual([
    'Namespace hello is still missing when the spec is corrected, after a change of spec.text',
    'Note default/hello keeps phase=Degraded after a revert, after a change of spec.draft',
    'Note second/hello keeps phase=Waiting until the operator restarts, after a conflict between two instances',
    'Service hello/hello selects no pod, after a change of spec.title',
    "the operator's cleanup deletes ConfigMap hello/unrelated, after a deletion beside unrelated objects",
  ]);
  expect(exitCode).toBe(1);
});

it('finds none of that once the operator is fixed [long]', async () => {
  const { findings, unconfirmed, trials } = await explore('fixed');
  expect([...findings, ...unconfirmed]).toEqual([]);
  expect(trials.filter(({ status }) => status === 'passed').map(({ name }) => name)).toEqual(
    expect.arrayContaining(['situation rival Note', 'situation bystanders Note']),
  );
});
