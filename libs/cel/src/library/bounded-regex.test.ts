import { expect, it } from '@jest/globals';
import { boundedRegex, regexSizeOf } from './bounded-regex.ts';

it.each([
  'a{1000}',
  '(ab|c){10,100}',
  '((a{10}){10}){10}',
  '^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$',
  '[({]{50}\\p{L}{9}',
])('the size of %s is known within a factor of three before it is compiled', (pattern) => {
  const ratio = boundedRegex(pattern).programSize() / regexSizeOf(pattern);
  expect(ratio).toBeGreaterThan(1 / 3);
  expect(ratio).toBeLessThan(3);
});

it('a pattern past the limit is refused with it', () => {
  expect(() => boundedRegex('a{1000}'.repeat(21))).toThrow('limit is 20000 characters');
});
