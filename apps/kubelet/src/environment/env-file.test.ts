import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { envFileValue } from './env-file.ts';

it.each([
  ["# note\n\n  A='x' # more\r\n", 'x'],
  ["B='\nA='\nA='two\nlines'", 'two\nlines'],
  ["A= 'x'", ''],
  ["AB='x'", ''],
])('finds A in %j', (file, value) => {
  expect(envFileValue(file, 'A')).toBe(value);
});

it.each(['A=x', "A ='x'", "A='x", "A='x'y", "='x'", 'A'])('refuses %j', (line) => {
  expect(() => envFileValue(`B=''\n${line}`, 'A')).toThrow('line 2');
});

it('reads back any value without a quote', async () => {
  const value = fc.string({ unit: fc.constantFrom(...'A=# \t\n"\\$ä') });
  await fc.assert(
    fc.property(value, value, (b, a) => envFileValue(`B='${b}'\nA='${a}'`, 'A') === a),
    { seed: 1 },
  );
});
