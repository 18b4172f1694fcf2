import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import type { TestNode } from './needs.ts';
import { rotateTests, share } from './rotation.ts';

const seeded = (seed: number) => ({ ORRERY_TEST_SEED: String(seed) });
const range = (length: number) => Array.from({ length }, (_, index) => index);
const wholeRuns: Record<string, string>[] = [{ ORRERY_TEST_LONG: '1' }, { ORRERY_TEST_ROTATION: 'off' }];

describe('a share', () => {
  it('has as many items as asked for, and consecutive seeds choose every item', async () => {
    const sizes = fc.integer({ min: 1, max: 40 });
    await fc.assert(
      fc.property(sizes, sizes, fc.nat(1_000_000), (length, count, first) => {
        const shares = range(length).map((step) => share(range(length), count, 'name', seeded(first + step)));
        expect(new Set(shares.map((one) => one.length))).toEqual(new Set([Math.min(count, length)]));
        expect(new Set(shares.flat()).size).toBe(length);
      }),
    );
  });

  it.each(wholeRuns)('is everything with %j', (env) => {
    expect(share(range(5), 1, '', env)).toEqual(range(5));
  });
});

describe('tagged tests', () => {
  function run(env: Record<string, string>) {
    const block = (name: string, ...tests: string[]) => ({ name, children: tests.map((test) => ({ name: test })) });
    const root = {
      name: '',
      children: [
        { name: 'always' },
        block('with a hook', 'a [1 of letters]'),
        block('b [1 of letters]', 'first', 'second'),
        block('numbers', '1 [2 of numbers]', '2 [2 of numbers]', '3 [2 of numbers]'),
      ],
    };
    const names = ({ name, children }: TestNode): string[] => [name, ...(children ?? []).flatMap(names)];
    const leftOut = rotateTests(root, env);
    return { leftOut, names: names(root) };
  }

  it('take turns with those of their name, and a block without tests goes with them', () => {
    const runs = [1, 2].map((seed) => run(seeded(seed)));
    expect(runs.map(({ leftOut }) => leftOut).sort()).toEqual([2, 3]);
    for (const { names } of runs) {
      expect(names).toContain('always');
      expect(names.filter((name) => name.includes('of numbers'))).toHaveLength(2);
      expect(names.includes('with a hook')).toBe(!names.includes('second'));
    }
  });

  it.each(wholeRuns)('all run with %j', (env) => {
    expect(run(env).leftOut).toBe(0);
  });
});

it('a variation runs for one seed of its period, and in a whole run', () => {
  const leftOut = (env: Record<string, string>) =>
    rotateTests({ name: '', children: [{ name: 'always' }, { name: 'variation [1 in 3]' }] }, env);
  expect([7, 8, 9].map((seed) => leftOut(seeded(seed))).sort()).toEqual([0, 1, 1]);
  expect(wholeRuns.map(leftOut)).toEqual([0, 0]);
});
