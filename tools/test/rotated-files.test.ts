import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { cpuSecondsBudget, drawPeriod, type RotatingFile, rotatedFiles, rotatingFiles } from './rotated-files.ts';
import { subjects } from './subjects.ts';
import { testFiles } from './tiers.ts';

const files = rotatingFiles(testFiles(), (path) => readFileSync(path, 'utf8'));
const paths = files.map(({ path }) => path);
const [apiServer, raft] = ['apps/apiserver/src/registry/object-creator.ts', 'libs/raft/src/ready.ts'];

/** What each of many seeds runs. */
const runsAfter = (changed: readonly string[], length = 50) =>
  Array.from({ length }, (_, seed) => {
    const left = rotatedFiles(files, changed, { ORRERY_TEST_SEED: String(seed) });
    return files.filter(({ path }) => !left.includes(path));
  });

const costOf = (run: readonly RotatingFile[]) => run.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0);

describe.each([
  ['nothing', []],
  ['the API server', [apiServer]],
  ['Raft', [raft]],
  ['one rotating file of each subject', [...new Map(files.map(({ subject, path }) => [subject, path])).values()]],
  ['every rotating file', paths],
])('where a change touches %s', (_, changed) => {
  const runs = runsAfter(changed, drawPeriod * files.length);

  it('each file has a seed', () => {
    expect(new Set(runs.flat())).toEqual(new Set(files));
  });

  it('each run deploys, and has a costly file', () => {
    for (const run of runs) {
      expect(run).toContainEqual(expect.objectContaining({ subject: 'deployments' }));
      expect(run.some((file) => file.subject !== 'deployments' && file.cpuSeconds > cpuSecondsBudget)).toBe(true);
    }
  });

  it('the runs keep to the bounds that CONTRIBUTING.md states', () => {
    const costs = runs.map(costOf);
    expect(Math.max(...costs)).toBeLessThanOrEqual(1070);
    expect(costs.filter((cost) => cost > 670).length).toBeLessThan(runs.length / 5);
  });
});

it.each([
  [raft, { subject: 'storage campaigns' }],
  [raft, { path: 'test/resilience/high-availability/real-faults.machine.test.ts' }],
  [apiServer, { subject: 'Go operators' }],
  ['apps/orrery/src/other-tools/envtest/envtest-options.ts', { subject: 'Go operators' }],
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
