import { expect, it } from '@jest/globals';
import { historyAgeMs, historyBytes } from './history-limits.ts';

it('reads a size and an age with their units', () => {
  expect([historyBytes('1.5Gi'), historyAgeMs('90m')]).toEqual([1.5 * 2 ** 30, 90 * 60_000]);
});

it.each(['', '0', '-1Gi', '512', '1TB', '9'.repeat(30)])('rejects "%s" as a size and as an age', (text) => {
  expect(() => historyBytes(text)).toThrow(/--history-size must be/);
  expect(() => historyAgeMs(text)).toThrow(/--history-age must be/);
});
