import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { SortedKeys } from './sorted-keys.ts';

it('visits the keys of a set in order, however many changes lie between two reads', async () => {
  const key = fc.nat(120).map(String);
  const rounds = fc.array(fc.tuple(fc.array(key, { maxLength: 150, size: 'max' }), key), { maxLength: 8 });
  const fewChanges = fc.array(fc.tuple(fc.array(key, { maxLength: 10 }), key), { maxLength: 30 });
  await fc.assert(
    fc.property(rounds, fewChanges, (large, small) => {
      const [keys, expected] = [new SortedKeys(), new Set<string>()];
      for (const [toggled, from] of [...large, ...small]) {
        for (const one of toggled) {
          const step = expected.has(one) ? 'delete' : 'add';
          for (const set of [keys, expected]) set[step](one);
        }
        const visited: string[] = [];
        keys.visit(from, (one) => visited.push(one) > 0);
        expect(visited).toEqual([...expected].filter((one) => one >= from).sort());
      }
    }),
    { seed: 1 },
  );
});
