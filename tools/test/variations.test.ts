import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import type { TestNode } from './needs.ts';
import { dropVariations, type Environment, share } from './variations.ts';

const range = (length: number) => Array.from({ length }, (_, index) => index);
const long = { ORRERY_TEST_LONG: '1' };

describe('a share', () => {
  it('has as many items as asked for, and the same ones for every seed', async () => {
    const sizes = fc.integer({ min: 1, max: 40 });
    await fc.assert(
      fc.property(sizes, sizes, fc.nat(1_000_000), (length, count, seed) => {
        const chosen = share(range(length), count, {});
        expect(chosen).toHaveLength(Math.min(count, length));
        expect(share(range(length), count, { ORRERY_TEST_SEED: String(seed) })).toEqual(chosen);
      }),
    );
  });

  it('is evenly spread', () => {
    expect(share(range(9), 3, {})).toEqual([0, 3, 6]);
  });

  it('is everything in the long tier', () => {
    expect(share(range(5), 1, long)).toEqual(range(5));
  });
});

describe('tagged tests', () => {
  function run(env: Environment) {
    const block = (name: string, ...tests: string[]) => ({ name, children: tests.map((test) => ({ name: test })) });
    const root = {
      name: '',
      children: [
        { name: 'always' },
        { name: 'variation [long]' },
        block('a [1 of letters]', 'first', 'second'),
        block('with a hook', 'b [1 of letters]'),
        block('numbers', '1 [2 of numbers]', '2 [2 of numbers]', '3 [2 of numbers]'),
      ],
    };
    const names = ({ name, children }: TestNode): string[] => [name, ...(children ?? []).flatMap(names)];
    return { leftOut: dropVariations(root, env), names: names(root).slice(1) };
  }

  it('leave the first of each matrix in CI, and no block without tests', () => {
    expect(run({})).toEqual({
      leftOut: 3,
      names: ['always', 'a [1 of letters]', 'first', 'second', 'numbers', '1 [2 of numbers]', '2 [2 of numbers]'],
    });
  });

  it('all run in the long tier', () => {
    expect(run(long).leftOut).toBe(0);
  });
});
