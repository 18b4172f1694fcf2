import { existsSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { outgrown, recordedCosts } from './costs.ts';
import { startsOf } from './file-order.ts';

const costs = new Map(['a', 'b', 'c'].map((path) => [path, { cpuSeconds: 10, seconds: 10 }]));
const grown = (measured: Record<string, number>) =>
  outgrown(
    Object.entries(measured).map(([path, cpuSeconds]) => ({ path, cpuSeconds, seconds: 1, variationCount: 0 })),
    costs,
  ).map(({ path }) => path);

it('a file has outgrown its cost if it has doubled, or is costly without a record', () => {
  expect(grown({ a: 10, b: 9, c: 20, new: 8, small: 3 })).toEqual(['c', 'new']);
});

it('a slower host makes no file outgrow its cost', () => {
  expect(grown({ a: 20, b: 22, c: 21, small: 6 })).toEqual([]);
});

it('the longest files start first, and those that wait or take turns are spread among the busy ones', () => {
  const recorded = new Map([
    ['busy', { cpuSeconds: 20, seconds: 20 }],
    ['very busy', { cpuSeconds: 30, seconds: 30 }],
    ['waits', { cpuSeconds: 1, seconds: 40 }],
    ['waits too', { cpuSeconds: 1, seconds: 40 }],
    ['host', { cpuSeconds: 90, seconds: 90 }],
    ['host too', { cpuSeconds: 10, seconds: 10 }],
  ]);
  const starts = startsOf(['new', ...recorded.keys()], recorded, (path) => path.startsWith('host'));
  const order = [...starts].sort(([, one], [, other]) => one - other).map(([path]) => path);
  expect(order).toEqual(['host', 'waits', 'very busy', 'waits too', 'busy', 'host too', 'new']);
});

it.each(['quick', 'system'])('the costs of the %s tier are recorded, and name only files that exist', (tier) => {
  const paths = [...recordedCosts(tier).keys()];
  expect(paths.length).toBeGreaterThan(0);
  expect(paths.filter((path) => !existsSync(path))).toEqual([]);
});
