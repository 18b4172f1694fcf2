/** @needs go */
import { dirname } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { orreryScript, User } from '../support/command-user.ts';

const user = new User();
afterAll(() => user.leave());

const goClock = (variables: string[], ...args: string[]) =>
  user.start('env', ...variables, orreryScript, 'go-clock', ...args).ended;
/** Only with the overlay does it import `weak`. */
const listImports = ['--', 'go', 'list', '-f', '{{.Imports}}', 'time'];

it('runs a command with the overlay, also from a path with spaces', async () => {
  const { stdout } = await goClock([`XDG_CACHE_HOME=${user.home}/my cache`], ...listImports);
  expect(stdout).toContain('weak');
});

it('adds no file to the standard library, because controller-gen opens those that Go lists', async () => {
  const list = ['list', '-f', '{{.GoFiles}}', 'std'];
  const { stdout } = await goClock([], '--', 'go', ...list);
  expect(stdout.trim()).toBe((await user.run('go', ...list)).trim());
});

it('needs that form for a toolchain in the module cache, and otherwise prints a flag that fails the build', async () => {
  const variables = [`GOMODCACHE=${dirname((await user.run('go', 'env', 'GOROOT')).trim())}`];
  expect((await goClock(variables, ...listImports)).stdout).toContain('weak');

  const { stdout, stderr } = await goClock(variables);
  expect(stderr).toContain('orrery go-clock -- go build');
  expect((await user.start('go', 'list', stdout.trim(), 'time').ended).stderr).toContain('orrery-go-clock-failed');
});
