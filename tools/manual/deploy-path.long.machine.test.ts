import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { TestMachine } from '../../test/support/test-machine.ts';
import { repository } from './markdown-page.ts';
import { pageTimeoutMs, Reader } from './reader.ts';

jest.setTimeout(2 * pageTimeoutMs);

const machine = new TestMachine();
const reader = new Reader((command, timeoutMs) => machine.run(command, '', timeoutMs));

beforeAll(async () => {
  await machine.start();
  const copy = 'mkdir "$2"; tar -c -C "$1" --exclude=./.git --exclude=./node_modules/.cache . | tar -x -C "$2"';
  await machine.shell(copy, repository, join(reader.home, 'orrery'));
});
afterAll(() => reader.leave().finally(() => machine.remove()));

it('the path that deploys the services prints what it shows', async () => {
  expect(await reader.follow('docs/paths/deploy.md')).toEqual([]);
});
