import { describe, expect, it } from '@jest/globals';
import type { ApiObject, ObjectList } from '@orrery/api/objects';
import * as fc from 'fast-check';
import { ObjectListReader } from './object-list-reader.ts';

function readWith(wholeBytesMax: number, text: string, cuts: readonly number[]): ObjectList<ApiObject> {
  const reader = new ObjectListReader<ApiObject>(wholeBytesMax);
  const bytes = Buffer.from(text);
  const ends = [...new Set(cuts.map((cut) => cut % (bytes.length + 1)))].sort((a, b) => a - b);
  let from = 0;
  for (const end of [...ends, bytes.length]) {
    reader.take(bytes.subarray(from, end));
    from = end;
  }
  return reader.end();
}

describe.each([0, 100, 1e6])('an object list that is read while it comes, beyond %d bytes', (wholeBytesMax) => {
  const read = (text: string, cuts: readonly number[]) => readWith(wholeBytesMax, text, cuts);
  const named = fc.record({ metadata: fc.record({ name: fc.string({ unit: 'binary' }) }), spec: fc.jsonValue() });
  const list = fc.record({
    kind: fc.constant('ThingList'),
    metadata: fc.record({ resourceVersion: fc.string(), items: fc.array(fc.jsonValue(), { maxLength: 2 }) }),
    items: fc.array(named, { maxLength: 6 }),
    note: fc.string({ unit: 'binary' }),
  });

  it('is what JSON.parse makes of the whole, wherever it is cut and however it is laid out', async () => {
    const property = fc.property(list, fc.array(fc.nat(), { maxLength: 12 }), fc.nat(3), (value, cuts, indent) => {
      const text = JSON.stringify(value, undefined, indent);
      expect(read(text, cuts)).toEqual(JSON.parse(text));
    });
    await fc.assert(property, { seed: 41, numRuns: 100 });
  });

  it('may come byte by byte, with its items before its metadata', () => {
    const text = '{"items" :\n[ {"a":"\\"items\\":[{"} , {"b":["é"]} ] , "metadata":{"resourceVersion":"7"}}';
    expect(read(text, [...Buffer.from(text).keys()])).toEqual(JSON.parse(text));
  });

  it('has no items where the server says null, or nothing', () => {
    expect(read('{"kind":"PodList","items":null}', []).items).toEqual([]);
    expect(read('{"kind":"PodList"}', []).items).toEqual([]);
  });

  it('is an error where it ends too early', () => {
    expect(() => read('{"items":[{"a":1},{"b"', [])).toThrow(SyntaxError);
    expect(() => read('{"items":[{"a":1}', [12])).toThrow(SyntaxError);
  });
});
