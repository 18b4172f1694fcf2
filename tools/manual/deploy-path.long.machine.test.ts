import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { TestMachine } from '../../test/support/test-machine.ts';
import { pageTimeoutMs, Reader } from './reader.ts';

jest.setTimeout(2 * pageTimeoutMs);

const machine = new TestMachine();
const reader = new Reader((command, timeoutMs) => machine.run(command, '', timeoutMs));

beforeAll(() => machine.start());
afterAll(() => reader.leave().finally(() => machine.remove()));

it('the path that deploys the services prints what it shows', async () => {
  expect(await reader.follow('docs/paths/deploy.md')).toEqual([]);
});
