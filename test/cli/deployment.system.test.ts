import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { orreryScript, User } from '../support/command-user.ts';

jest.setTimeout(120_000);

const user = new User();
const state = () => JSON.parse(readFileSync(join(user.home, 'inner/deployment.json'), 'utf8'));

beforeAll(async () => {
  await user.orrery('deployment', 'write', 'inner', '--nodes', '2');
});
afterAll(() => user.leave());

it('keeps the flags and keys of a directory that is written again', async () => {
  const { passwordKey } = state();
  const output = await user.orrery('deployment', 'write', 'inner', '-n', 'lab', '--json');
  expect(JSON.parse(output)).toEqual({ directory: 'inner' });
  expect(state()).toMatchObject({ passwordKey, flags: { nodes: '2', namespace: 'lab' } });
});

it('keeps the keys when a second run cannot write', async () => {
  const before = state();
  const command = [orreryScript, 'deployment', 'write', 'inner'];
  const { stderr } = await user.start('sh', '-c', 'ulimit -f 0; exec "$@"', 'sh', ...command).ended;
  expect(stderr).toContain('EFBIG');
  expect(state()).toEqual(before);
});

it.each([
  ['write .', '. is not empty and holds no deployment'],
  ['write inner --topology ha', 'inner has the topology dev'],
  ['write other --nodes many', '--nodes is 0 to 20, not "many"'],
  ['write other --service mine.js', 'use npm run deployment in a checkout'],
  ['images other', 'other holds no deployment'],
  ['images inner --push', '--push needs a registry'],
  ['images inner', 'in a checkout, use npm run images'],
])('rejects orrery deployment %s', async (args, reason) => {
  const outcome = await user.start(orreryScript, 'deployment', ...args.split(' ')).ended;
  expect(outcome).toEqual({ exitCode: 2, stdout: '', stderr: expect.stringContaining(reason) });
});
