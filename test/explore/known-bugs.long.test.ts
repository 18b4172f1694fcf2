/** @needs linux, go, gofmt */
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { Explorer, operatorsDirectory } from './explorer.ts';
import { knownBugs } from './known-bugs.ts';

jest.setTimeout(1_200_000);

const user = new Explorer();
beforeAll(() => user.build(operatorsDirectory, 'notes'));
afterAll(() => user.leave());

const byOtherFaults: typeof knownBugs = [
  ['delete-by-name', 'the operator deletes ConfigMap default/hello too often', 'stale-owner', {}],
  ['seen-generation', 'ConfigMap default/hello has the wrong data.format', 'edit-owned', {}],
  ['two-writes', 'ConfigMap default/hello-copy is missing', 'lost-response', {}],
  ['pod-once', 'Pod default/hello is missing', 'lost-node', { nodes: 2 }],
];

it.each([...knownBugs, ...byOtherFaults])(
  'finds the bug of %s: %s, by %s [2 of bugs]',
  async (name, headline, kind, file) => {
    const { findings, trials, exitCode } = await user.report(
      file,
      '--only',
      kind,
      '--fail-fast',
      '--',
      './notes',
      '-bug',
      name,
    );
    expect(trials).toContainEqual(expect.objectContaining({ status: 'failed' }));
    expect(findings.map((one) => one.headline)).toEqual([expect.stringContaining(headline)]);
    expect(exitCode).toBe(1);
  },
);

it('the operators pass gofmt', async () => {
  expect(await user.run('gofmt', '-l', operatorsDirectory)).toBe('');
});
