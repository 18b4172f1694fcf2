import { expect, it } from '@jest/globals';
import { SharedReading } from './shared-reading.ts';

it('reads once for all viewers, and again only when the pause after a read has passed', async () => {
  let [nowMs, reads] = [0, 0];
  const shared = new SharedReading(async () => ++reads, { monotonic: () => nowMs }, 3_000);
  const first = shared.get();
  nowMs = 5_000;
  expect(await Promise.all([first, shared.get()])).toEqual([1, 1]);
  nowMs = 7_999;
  expect(await shared.get()).toBe(1);
  nowMs = 8_000;
  expect(await shared.get()).toBe(2);
});
