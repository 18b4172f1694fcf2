import { expect, it } from '@jest/globals';
import { TokenBucket } from './token-bucket.ts';

it('lets a burst pass, then so many a second, and never saves up more than a burst', () => {
  const bucket = new TokenBucket(2, 3, 1_000);
  const passed = (now: number, tries: number) =>
    Array.from({ length: tries }, () => bucket.tryTake(now)).filter(Boolean).length;
  expect(passed(1_000, 5)).toBe(3);
  expect(passed(1_400, 1)).toBe(0);
  expect(passed(1_500, 2)).toBe(1);
  expect(passed(60_000, 5)).toBe(3);
});
