import { afterAll, describe, expect, it } from '@jest/globals';

const mustNotRun = () => Promise.reject(new Error('this was to be skipped'));

describe('a block [needs no-such-server]', () => {
  afterAll(mustNotRun);
  describe('inside', () => {
    it('is skipped', mustNotRun);
  });
});

it('is skipped [needs sh, no-such-client]', mustNotRun);

it('runs [needs sh]', () => {
  expect(expect.getState().currentTestName).not.toContain('skipped');
});
