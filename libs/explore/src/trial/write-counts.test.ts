import { expect, it } from '@jest/globals';
import type { Expectation } from '../plans/calm-runs.ts';
import { baselineOf } from '../state/comparison.ts';
import { type CountedWrite, excessOf } from './write-counts.ts';

const key = 'ConfigMap a';
const excess = (writes: CountedWrite[], creations: number[], doubt?: Expectation['doubt']) =>
  excessOf(
    writes,
    creations.map((count) => ({
      baseline: baselineOf([]),
      counts: new Map([[`creates ${key}`, count]]),
      doubt,
      recurring: [],
      created: [],
      errors: [],
    })),
    { from: 0, to: 2 },
  );
const creation = (createdInStep: number): CountedWrite => ({
  key,
  effect: 'creates',
  owner: { uid: `life ${createdInStep}`, createdInStep },
});

it('counts creations for each life of the owner', () => {
  expect(excess([creation(0), creation(2)], [1, 0, 0])).toBeUndefined();
  expect(excess([creation(2), creation(2)], [1, 0, 1])).toMatchObject({ allowed: 1, count: 2 });
});

it('allows a deletion that a stuck baseline has not got to, unless it is due to an old state', () => {
  expect(excess([{ key, effect: 'deletes' }], [1, 0, 0])).toBeDefined();
  expect(excess([{ key, effect: 'deletes' }], [1, 0, 0], 'stuck')).toBeUndefined();
  expect(excess([{ key, effect: 'deletes', isDueToOldState: true }], [1, 0, 0], 'stuck')).toBeDefined();
});
