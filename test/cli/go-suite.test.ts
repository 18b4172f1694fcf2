/** @needs linux, go */
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { User } from '../support/command-user.ts';
import { goProgram } from '../support/go-program.ts';
import { repository } from '../support/orrery-command.ts';

const user = new User();
afterAll(() => user.leave());

it('a controller-runtime suite under envtest controls its cluster through the Go helper', async () => {
  const directory = join(repository, 'examples/controller-runtime/test/control');
  const suite = await goProgram(directory, 'test', '-vet=off', '-c');
  const output = await user.orrery('envtest', '--preset=full', '--', 'env', '-C', directory, suite);
  expect(output).toMatch(/Ran ([1-9]\d*) of \1 Specs/);
}, 1_200_000);
