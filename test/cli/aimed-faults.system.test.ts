import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { orreryScript, User } from '../support/command-user.ts';

jest.setTimeout(180_000);

const user = new User();
beforeAll(() => user.orrery('up', '--bus=memory', '--port=0'));
afterAll(() => user.leave());

const inject = (words: string) => user.start(orreryScript, 'chaos', 'inject', ...words.split(' ')).ended;

it('fails for a fault that never strikes, unless --strict=false is given', async () => {
  const fault = 'lost-answer user=nobody resource=deploy/status verb=update namespace=a count=1 duration=1ms';
  const { exitCode, stdout, stderr } = await inject(fault);
  expect([exitCode, stdout]).toEqual([1, expect.stringContaining('0 struck')]);
  expect(stderr).toContain(`the fault "${fault}" never struck`);
  expect(stderr).toContain('--strict=false');
  expect((await inject(`${fault} --strict=false`)).exitCode).toBe(0);
});

it('lists the instances for an unknown one, without waiting for the fault to begin', async () => {
  const { exitCode, stderr } = await inject('partition instance=scheduler after=1h');
  expect([exitCode, stderr]).toEqual([1, expect.stringMatching(/no instance "scheduler"; there are .*scheduler-1/)]);
});

it('lists faults by name, and in JSON by id', async () => {
  expect(await user.orrery('chaos', 'library')).toMatch(/^partition .* cut *$/m);
  const { faults } = JSON.parse(await user.orrery('chaos', 'library', '--json'));
  expect(faults.cut).toMatchObject({ name: 'partition', about: 'no message gets through' });
});
