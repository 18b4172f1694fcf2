import { expect, it } from '@jest/globals';
import { isObjection, loggedErrors } from './logged-errors.ts';

it.each([
  ['ERROR size is too small', 1, true],
  ['ERROR Reconciler error: secret not found', 2, false],
  ['ERROR Reconciler error: secret not found', 9, true],
  ['ERROR optional CRD not found', 9, false],
])('takes "%s", logged %i times, for an objection to the spec: %s', (line, count, expected) => {
  expect(loggedErrors(`${line}\n`.repeat(count)).map(isObjection)).toEqual([expected]);
});

it.each([
  ['Error: getaddrinfo ENOTFOUND db', true],
  ['ERROR rpc error: code = DeadlineExceeded', true],
  ['ERROR ResourceNotFound', false],
  ['ERROR the rollout has ProgressDeadlineExceeded', false],
])('takes "%s" for a failed connection: %s', (line, isOfConnection) => {
  expect(loggedErrors(line)).toMatchObject([{ isOfConnection }]);
});
