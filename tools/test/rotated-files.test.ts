import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { cpuSecondsBudget, rotatedFiles, rotatingFiles } from './rotated-files.ts';
import { subjects } from './subjects.ts';
import { testFiles } from './tiers.ts';

const files = rotatingFiles(testFiles(), (path) => readFileSync(path, 'utf8'));
const paths = files.map(({ path }) => path);

/** What each of many seeds runs. */
const runsAfter = (changed: readonly string[], length = 50) =>
  Array.from({ length }, (_, seed) => {
    const left = rotatedFiles(files, changed, { ORRERY_TEST_SEED: String(seed) });
    return files.filter(({ path }) => !left.includes(path));
  });

it.each([
  ['nothing', []],
  ['every subject', paths],
])('where a change touches %s, each run deploys and keeps to the budget, and each file has a seed', (_, changed) => {
  const runs = runsAfter(changed, 600);
  for (const run of runs) {
    const budgeted = run.filter(({ subject }) => subject !== 'deployments');
    expect(budgeted).toHaveLength(run.length - 1);
    if (budgeted.length > 1)
      expect(budgeted.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0)).toBeLessThanOrEqual(cpuSecondsBudget);
  }
  expect(new Set(runs.flat())).toEqual(new Set(files));
});

it.each([
  ['libs/raft/src/ready.ts', { subject: 'storage campaigns' }],
  ['apps/orrery/src/envtest/envtest-options.ts', { subject: 'Go operators' }],
  ['apps/orrery/go-clock/time/orrery_clock.go.txt', { subject: 'Go clock' }],
  ['tools/pack/from-git.system.test.ts', { path: 'tools/pack/from-git.system.test.ts' }],
])('a change of %s runs %j on every seed', (path, file) => {
  for (const run of runsAfter([path])) expect(run).toContainEqual(expect.objectContaining(file));
});

it('prefers the subject with more changed files, where two do not fit', () => {
  const changed = ['clients/go/control.go', ...[...'abcdefghijklmnopqrst'].map((name) => `test/go-clock/${name}`)];
  const withClock = runsAfter(changed).filter((run) => run.some(({ subject }) => subject === 'Go clock'));
  expect(withClock.length).toBeGreaterThan(35);
});

it('leaves nothing out without rotation, and has no subject without a file', () => {
  expect(rotatedFiles(files, [], { ORRERY_TEST_ROTATION: 'off' })).toEqual([]);
  expect(new Set(files.map(({ subject }) => subject))).toEqual(new Set(Object.keys(subjects)));
});

it.each(['installers', 'typo, 10 CPU-seconds', 'installers, 9000 CPU-seconds'])('rejects the line "%s"', (line) => {
  expect(() => rotatingFiles(['a.test.ts'], () => `/** @rotates ${line} */`)).toThrow('a.test.ts: write');
});
