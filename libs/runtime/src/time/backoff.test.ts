import { describe, expect, it } from '@jest/globals';
import { Backoff, backoffDelay, nextBackoffDelay } from './backoff.ts';

const options = { initialMs: 100, maxMs: 1_000 };
const delays = (backoff: Backoff, count: number) => Array.from({ length: count }, () => backoff.next());

describe('Backoff', () => {
  it('doubles up to the cap, with jitter between half of the bound and the bound', () => {
    expect(delays(new Backoff(options, { next: () => 0 }), 6)).toEqual([50, 100, 200, 400, 500, 500]);
    expect(delays(new Backoff(options, { next: () => 0.9999 }), 6)).toEqual([100, 200, 400, 800, 1_000, 1_000]);
  });

  it('starts over after a reset', () => {
    const backoff = new Backoff(options, { next: () => 0 });
    delays(backoff, 2_000);
    backoff.reset();
    expect(delays(backoff, 2)).toEqual([50, 100]);
  });
});

it('a backoff without jitter doubles up to its maximum', () => {
  const options = { initialMs: 100, maxMs: 500 };
  expect([0, 1, 2, 3, 5_000].map((retries) => backoffDelay(options, retries))).toEqual([100, 200, 400, 500, 500]);
  expect([100, 400].map((last) => nextBackoffDelay(last, 500))).toEqual([200, 500]);
  expect(backoffDelay({ initialMs: 0, maxMs: 500 }, 5_000)).toBe(0);
});
