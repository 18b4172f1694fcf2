import { expect, it } from '@jest/globals';
import { searchTerms } from './search-terms.ts';

const objects = { a: { app: 'a', tier: 'canary' }, b: { app: 'a', tier: 'b' }, c: { app: 'fleet' } };

it.each([
  ['tier in (canary)', 'a', []],
  ['tier in (canary, b) Web', 'ab', ['web']],
  ['app notin (fleet)', 'ab', []],
  ['!tier', 'c', []],
  ['app=a, tier=b', 'b', []],
  ['tier = b', 'b', []],
  ['running tier != b app=a', 'a', ['running']],
  ['tier,app', 'ab', []],
  ['tier in', 'abc', ['tier', 'in']],
])('%s selects %s', (search, names, wanted) => {
  const { words, labels } = searchTerms(search);
  const selected = Object.entries(objects).filter(([, own]) => labels.matches(own));
  expect([selected.map(([name]) => name).join(''), words]).toEqual([names, wanted]);
});

it.each(['tier in (a', 'a=b=c'])('%s is invalid', (search) => {
  expect(() => searchTerms(search)).toThrow('Invalid label selector');
});
