import { describe, expect, it } from '@jest/globals';
import type { StepOutcome } from './step.ts';
import { summary, withSkipsAsFailures } from './summary.ts';

const nothing = { passed: 0, failed: 0, failures: [], skipped: [], files: [] };

describe('the summary of a test run', () => {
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

  it('lists the ten slowest files of all steps, the slowest first', () => {
    const files = Array.from({ length: 8 }, (_, index) => ({ path: `file-${index}`, seconds: index }));
    const steps = ['one', 'two'].map((name) => ({
      ...nothing,
      name,
      seconds: 1,
      files: files.map(({ path, seconds }) => ({ path: `${name}/${path}`, seconds })),
    }));
    const listed = summary(steps)
      .split('\n')
      .filter((line) => line.includes('/file-'));
    expect(listed).toHaveLength(10);
    expect(listed[0]).toBe('     7.0  one/file-7');
    expect(listed.at(-1)).toBe('     3.0  two/file-3');
  });
});
