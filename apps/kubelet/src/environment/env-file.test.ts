import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { envFileValue } from './env-file.ts';

it.each([
  ["# note\n\n  A='x' # more\r\n", 'x'],
  ["B='\nA='\nA='two\nlines'", 'two\nlines'],
  ["AB='x'", undefined],
])('finds A in %j', (file, value) => {
  expect([false, true].map((isStrict) => envFileValue(file, 'A', isStrict))).toEqual([value, value]);
});

it.each(["A=''", 'A= ', 'A= # note'])('%j is an empty value from 1.38, and none before', (file) => {
  expect([envFileValue(file, 'A', true), envFileValue(file, 'A', false)]).toEqual(['', undefined]);
});

it.each([
  ["A= 'x'", undefined],
  ["A='x'#y", 'x'],
])('%j is an error from 1.38', (file, before) => {
  expect(() => envFileValue(file, 'A', true)).toThrow('line 1');
  expect(envFileValue(file, 'A', false)).toBe(before);
});

it.each(['A=x', "A ='x'", "A='x", "A='x'y", "='x'", 'A'])('refuses %j', (line) => {
  for (const isStrict of [false, true]) expect(() => envFileValue(`B=''\n${line}`, 'A', isStrict)).toThrow('line 2');
});

it('reads back any value without a quote', async () => {
  const value = fc.string({ unit: fc.constantFrom(...'A=# \t\n"\\$ä') });
  await fc.assert(
    fc.property(value, value, (b, a) => envFileValue(`B='${b}'\nA='${a}'`, 'A', true) === a),
    { seed: 1 },
  );
});
