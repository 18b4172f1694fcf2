/** @needs linux, go */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { create, Explorer, note, operatorsDirectory } from './explorer.ts';

jest.setTimeout(1_200_000);

const user = new Explorer();
beforeAll(() => user.build(operatorsDirectory, 'notes'));
afterAll(() => user.leave());

const lostData = { headline: expect.stringContaining('the operator deletes ConfigMap default/hello too often') };

/** The flags for one trial of the first step. */
function replaying(plan: object): string[] {
  writeFileSync(join(user.home, 'plan.json'), JSON.stringify({ name: 'one', steps: ['create'], chances: [], ...plan }));
  return ['--replay', 'plan.json'];
}

it('warns of a stuck baseline, reports no difference from it, and still finds lost data', async () => {
  const flags = ['--only', 'delete-owned,stale-restart'];
  const { findings, trials, stderr } = await user.report({}, ...flags, '--', './notes', '-bug', 'unreachable');
  expect(stderr).toMatch(/looks stuck after "create".*cannot connect.*\n +Start the server/);
  expect(stderr).toMatch(/after "create": 1 Note, 1 ConfigMap\n +error, \d+ times: cannot connect/);
  expect(trials.find(({ name }) => name.startsWith('delete-owned'))).toMatchObject({ status: 'unjudged' });
  expect(findings).toMatchObject([lostData]);
});

it.each([
  ['before', 'restart'],
  ['only after', 'downtime'],
])('masks a field that differs without a fault, and shows %s the fault', async (_, fault) => {
  const env = { STARTS: join(user.home, fault) };
  const flags = replaying({ chances: [{ fault, step: 0, target: '', occurrence: 0 }] });
  const { trials, faults, stderr } = await user.report({ env }, ...flags, '--', './notes', 'noisy');
  expect(stderr).toContain('no longer compared: Note default/hello status.text');
  expect(faults).toEqual({ [fault]: 1 });
  expect(trials.at(-1)).toMatchObject({ name: 'one', status: 'passed' });
});

it.each([
  ['ignores', ['-bug'], 'failed', ['ConfigMap default/hello data.text does not follow an update']],
  ['rejects', [], 'passed', []],
])('judges an operator that %s an update', async (_, bug, status, headlines) => {
  const edits = [{ text: 'set spec.text', spec: { text: 'second' } }];
  const flags = replaying({ field: { object: note, field: 'spec.text', edits } });
  const { trials, findings, exitCode } = await user.report({}, ...flags, '--', './notes', ...bug, 'create-only');
  expect(exitCode).toBe(status === 'failed' ? 1 : 0);
  expect(findings).toHaveLength(headlines.length);
  expect(trials.at(-1)).toMatchObject({ name: 'one', status, headlines });
});

it('says that pods never ran', async () => {
  const file = { nodes: 1, steps: [create, { name: 'delete', delete: 'note.yaml' }] };
  const { inconclusive } = await user.report(file, '--jobs=3', '--only', 'lost-node', '--', './notes', 'unschedulable');
  expect(inconclusive[0]).toMatch(/^Pod default\/hello stays Pending after "create" \(Pod hello .*selector/i);
});

it('warns of an idle baseline, and does not blame a fault for work that becomes due later', async () => {
  const env = { STARTS: join(user.home, 'scheduled') };
  const flags = replaying({ chances: [{ fault: 'downtime', step: 0, target: '', occurrence: 0 }] });
  const report = await user.report({ env }, ...flags, '--', './notes', 'scheduled');
  expect(report).toMatchObject({ findings: [], unconfirmed: [], faults: { downtime: 1 }, exitCode: 3 });
  expect(report.inconclusive[0]).toContain('the baseline looks idle');
});

it("allows one creation for each of an owner's lives, where the baseline got only to the first", async () => {
  const chances = [{ fault: 'downtime', step: 1, target: '', occurrence: 0 }];
  const flags = replaying({ steps: ['create', 'delete', 'create again'], chances });
  const report = await user.report({}, ...flags, '--jobs=3', '--', './notes', 'first-only');
  expect(report.stderr).toContain('after "create again": 1 Note\n');
  expect(report).toMatchObject({ findings: [], unconfirmed: [], faults: { downtime: 1 } });
});
