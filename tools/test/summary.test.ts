import { describe, expect, it } from '@jest/globals';
import type { StepOutcome } from './step.ts';
import { summary, withSkipsAsFailures } from './summary.ts';

const nothing = { passed: 0, failed: 0, failures: [], skipped: [], files: [] };

describe('the summary of a test run', () => {
  it('names a part of the long tier whose steps together took more than half an hour', () => {
    const steps: StepOutcome[] = [
      { ...nothing, name: 'build', seconds: 2000 },
      { ...nothing, name: 'hosts', seconds: 1000 },
      { ...nothing, name: 'hosts, alone', seconds: 801 },
      { ...nothing, name: 'hosts-soak', seconds: 1800 },
    ];
    expect(summary(steps, { parts: ['hosts', 'hosts-soak', 'sdk'] })).toContain(
      'Took more than half an hour; divide them in tools/test/long-parts-table.ts:\n  1801.0  hosts\n\n',
    );
  });

  it('ends with the count of all tests, and a failed check counts as one', () => {
    const steps: StepOutcome[] = [
      { ...nothing, name: 'lint', seconds: 3, failed: 1 },
      { ...nothing, name: 'parallel', seconds: 60, passed: 40, failed: 2 },
      { ...nothing, name: 'machine', seconds: 30, passed: 2 },
    ];
    expect(summary(steps).split('\n').at(-1)).toBe('42 passed, 3 failed');
  });

  it('repeats the beginning of each failure above the count, with its command', () => {
    const details = [`  ● adds\n\n${'    at frame\n'.repeat(40)}`, '  ● divides'];
    const failures = [{ subject: 'a.test.ts', details, rerun: 'npm test -- a.test.ts' }];
    const text = summary([{ ...nothing, name: 'tests', seconds: 1, failed: 2, failures }]);
    expect(text.slice(text.indexOf('Failures:')).split('\n')).toEqual([
      'Failures:',
      '  a.test.ts',
      '    ● adds',
      ...Array(11).fill('      at frame'),
      '    ● divides',
      '    rerun: npm test -- a.test.ts',
      '',
      '0 passed, 2 failed',
    ]);
  });

  const skipped = [
    { path: 'b.test.ts', reason: 'not root' },
    { path: 'c.test.ts', reason: 'etcd is not on PATH' },
    { path: 'a.test.ts', reason: 'not root' },
    { path: 'b.test.ts', reason: 'not root' },
  ];
  const withSkips = { ...nothing, name: 'parallel', seconds: 1, passed: 1, skipped };

  it('names every file with skipped tests under its reason', () => {
    expect(summary([withSkips]).split('\n').slice(-8)).toEqual([
      'Skipped (4):',
      '  not root:',
      '    a.test.ts (1)',
      '    b.test.ts (2)',
      '  etcd is not on PATH:',
      '    c.test.ts (1)',
      '',
      '1 passed, 0 failed',
    ]);
  });

  it('counts skipped tests as failed where none may be skipped', () => {
    expect(
      summary([withSkipsAsFailures(withSkips)])
        .split('\n')
        .at(-1),
    ).toBe('1 passed, 4 failed');
  });

  const files = Array.from({ length: 12 }, (_, index) => ({
    seconds: 12 - index,
    cpuSeconds: index,
    variationCount: 1,
  }));
  const steps = ['one', 'two'].map((name) => ({
    ...nothing,
    name,
    seconds: 1,
    files: files.map((file, index) => ({ ...file, path: `${name}/file-${index}` })),
  }));
  const sectionOf = (text: string, title: string) =>
    text
      .split('\n\n')
      .find((section) => section.startsWith(title))
      ?.split('\n')
      .slice(1);

  it('lists the twenty files of all steps that cost most CPU time', () => {
    const listed = sectionOf(summary(steps), 'Costliest');
    expect(listed).toHaveLength(20);
    expect([listed?.[0], listed?.at(-1)]).toEqual(['    11.0     1.0  one/file-11', '     2.0    10.0  two/file-2']);
  });

  it('names the files that are too costly for their tier or their record, and what is left to the long tier', () => {
    const text = summary(steps, {
      outgrown: steps[0]?.files.slice(3, 4),
      isTooCostly: ({ cpuSeconds }) => cpuSeconds > 10,
    });
    expect(sectionOf(text, 'Too costly')?.map((line) => line.split(' ').at(-1))).toEqual([
      'one/file-11',
      'two/file-11',
    ]);
    expect(sectionOf(text, 'Outgrew')).toEqual(['     3.0     9.0  one/file-3']);
    expect(sectionOf(text, 'Left to')).toEqual(['  24 tests of files that ran']);
  });
});
