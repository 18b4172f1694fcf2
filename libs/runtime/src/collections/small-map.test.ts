import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { SmallMap } from './small-map.ts';

it('behaves as a Map, also with keys and values that look alike or are lists', async () => {
  const item = fc.constantFrom<unknown>(0, 1, 2, 'a', undefined, [1, 2], []);
  const steps = fc.array(fc.tuple(fc.constantFrom('set', 'set', 'delete'), item, item));
  await fc.assert(
    fc.property(steps, (all) => {
      const [small, map] = [new SmallMap<unknown, unknown>(), new Map<unknown, unknown>()];
      for (const [step, key, value] of all) {
        expect([small.has(key), small.get(key)]).toEqual([map.has(key), map.get(key)]);
        if (step === 'delete') expect(small.delete(key)).toBe(map.delete(key));
        else for (const one of [small, map]) one.set(key, value);
      }
      expect([small.size, [...small], [...small.keys()], [...small.values()]]).toEqual([
        map.size,
        [...map],
        [...map.keys()],
        [...map.values()],
      ]);
    }),
    { seed: 1 },
  );
});

it('may be changed while it is iterated', () => {
  const map = new SmallMap<string, number>().set('a', 1).set('b', 2);
  for (const key of map.keys()) map.delete(key);
  expect(map.size).toBe(0);
});
