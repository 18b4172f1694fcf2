import { expect, it } from '@jest/globals';
import { isSteady, outageOf, parseAttempts } from './attempts.ts';

const attempts = parseAttempts('1 ok a\n2 failed timed out\n6 ok\n7 ok\n8 ok\n9 ok\n10 ok unfinished');

it.each([
  ['between two successes', 0, 9, { stopSeconds: 5, failures: 1, requests: 6 }],
  ['that has not ended', 6, 20, { stopSeconds: 11, failures: 0, requests: 4 }],
  ['of a client that reports nothing', 20, 50, { stopSeconds: 30, failures: 0, requests: 0 }],
])('measures a stop %s', (_, from, to, outage) => expect(outageOf(attempts, from, to)).toEqual(outage));

it('takes a client for steady only on recent successes after the fault', () => {
  expect(isSteady(attempts, 0, 10)).toBe(true);
  expect(isSteady(attempts, 8, 10)).toBe(false);
  expect(isSteady(attempts, 0, 20)).toBe(false);
  expect(isSteady([...attempts, { at: 10, isOk: false, detail: '' }], 0, 10)).toBe(false);
});
