/** @needs linux, go */
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { Explorer, operatorsDirectory } from './explorer.ts';
import { knownBugs } from './known-bugs.ts';

jest.setTimeout(1_200_000);

const user = new Explorer();
beforeAll(() => user.build(operatorsDirectory, 'notes'));
afterAll(() => user.leave());

it.each(knownBugs)(
  'raises no alarm in any trial of the correct twin of %s [1 of twins]',
  async (name, _, kind, file) => {
    const { findings, trials, planned, exitCode } = await user.report(file, '--jobs', '2', '--', './notes', name);
    expect(findings).toEqual([]);
    expect(trials).toHaveLength(planned);
    expect(trials).toContainEqual(
      expect.objectContaining({ name: expect.stringMatching(`^${kind} `), status: 'passed' }),
    );
    expect(exitCode).toBe(0);
  },
);
