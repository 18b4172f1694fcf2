/** @needs linux, go */
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { User } from '../support/command-user.ts';
import { goProgram } from '../support/go-program.ts';
import { repository } from '../support/orrery-command.ts';

const user = new User();
afterAll(() => user.leave());

it('the Go helper advances the clock and restores a snapshot', async () => {
  const program = await goProgram(
    join(repository, 'examples/controller-runtime'),
    'build',
    join(repository, 'test/cli/testdata/go-helper.go'),
  );
  const { kubeconfig } = JSON.parse(await user.orrery('up', 'go', '--bus=memory', '--json'));
  expect(await user.run(program, kubeconfig)).toBe('advanced by 2h0m0s\nrestored to 0s\n');
}, 1_200_000);
