import { expect, it } from '@jest/globals';
import { matchesOutput, parseTranscript } from './transcript.ts';

it('separates commands, with their here-documents, from output', () => {
  expect(parseTranscript('$ true\n$ cat <<EOF\none\nEOF\none\n')).toEqual([
    { command: 'true', output: '' },
    { command: 'cat <<EOF\none\nEOF', output: 'one\n' },
  ]);
});

it.each([
  ['web   Ready …\n', 'web Ready 3s\n', true],
  ['…\ndone\n', 'done\n', true],
  ['web Ready …\n', 'web Pending 3s\n', false],
  ['v1.36\n', 'v1x36\n', false],
  ['', 'a warning\n', false],
])('compares the shown %j with %j: %s', (shown, actual, matches) => {
  expect(matchesOutput(shown, actual)).toBe(matches);
});
