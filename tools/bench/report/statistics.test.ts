import { expect, it } from '@jest/globals';
import { median } from './statistics.ts';

it.each([
  [[2.5, 0.5], 1.5],
  [[10, 9, 2], 9],
  [[4, 1, 100, 2], 3],
  [[], Number.NaN],
])('the median of %j is %d', (samples, expected) => {
  expect(median(samples)).toBe(expected);
});
