import { expect, it } from '@jest/globals';
import { keepingUnjudged, TrialOver, UnjudgedTrialOver } from './trial-over.ts';

it('stays unjudged when a finding ends the trial', async () => {
  await expect(keepingUnjudged(Promise.reject(new TrialOver()), () => true)).rejects.toBeInstanceOf(UnjudgedTrialOver);
});

it.each([
  ['the end of a judged trial', new TrialOver(), false],
  ['any other error', new Error('no cluster'), true],
])('passes on %s', async (_, error, isUnjudged) => {
  await expect(keepingUnjudged(Promise.reject(error), () => isUnjudged)).rejects.toBe(error);
});
