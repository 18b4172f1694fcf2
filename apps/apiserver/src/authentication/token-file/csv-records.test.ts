import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { CsvError, csvRecords } from './csv-records.ts';

describe('CSV', () => {
  it.each([
    ['a,b\nc\n', [['a', 'b'], ['c']]],
    [
      '\n\na,\r\n\r\n"b",',
      [
        ['a', ''],
        ['b', ''],
      ],
    ],
    ['"a ""b"", c","d\r\ne"', [['a "b", c', 'd\ne']]],
    ['a\r', [['a']]],
    ['', []],
  ])('%j is read as Go reads it', (text, records) => {
    expect(csvRecords(text)).toEqual(records);
  });

  it.each([
    ['a,b"c', 'parse error on line 1, column 4: bare " in non-quoted-field'],
    ['a\né,"b"c', 'parse error on line 2, column 6: extraneous or missing " in quoted-field'],
    ['a\n"b\nc', 'record on line 2; parse error on line 3, column 2: extraneous or missing " in quoted-field'],
  ])('%j is refused with the place', (text, message) => {
    expect(() => csvRecords(text)).toThrow(new CsvError(message));
  });

  it('has each record that was written, whatever is in it', async () => {
    const field = fc.string({ unit: fc.constantFrom('a', '"', ',', '\n', 'é', ' ') });
    const records = fc.array(fc.array(field, { minLength: 1, maxLength: 4 }), { maxLength: 4 });
    const quoted = (value: string): string => `"${value.replaceAll('"', '""')}"`;
    await fc.assert(
      fc.property(records, (written) => {
        const text = written.map((record) => record.map(quoted).join(',')).join('\r\n');
        expect(csvRecords(text)).toEqual(written);
      }),
      { seed: 1, numRuns: 200 },
    );
  });
});
