/** @needs linux, kubectl, go */
import { afterAll, expect, it, jest } from '@jest/globals';
import { compileControllerRuntime } from '../../test/support/go-program.ts';
import { goEnvironment, pageTimeoutMs, Reader } from './reader.ts';

jest.setTimeout(2 * pageTimeoutMs);

const reader = new Reader();
afterAll(() => reader.leave());

it('the path for a Go operator prints what it shows', async () => {
  await compileControllerRuntime();
  expect(await reader.follow('docs/paths/go-operator.md', goEnvironment())).toEqual([]);
});
