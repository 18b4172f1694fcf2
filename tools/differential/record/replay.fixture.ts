import { expect } from '@jest/globals';
import type { Replay } from './replay.ts';

export function expectAgreement({ unfinished, regressions, recordedCount, replayedCount }: Replay): void {
  expect(unfinished).toEqual([]);
  expect(regressions).toBe('');
  expect(recordedCount).toBeGreaterThan(500);
  expect(replayedCount).toBeGreaterThan(0);
}
