import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { copyJson } from './copy-json.ts';

describe('copyJson', () => {
  it('copies every JSON value as structuredClone does, in the same order of fields', async () => {
    const value = fc.letrec((tie) => ({
      value: fc.oneof(
        { depthSize: 'small' },
        fc.constantFrom(null, true, 0, 1.5, '', 'a', undefined),
        tie('list'),
        tie('object'),
      ),
      list: fc.array(tie('value'), { maxLength: 4 }),
      object: fc
        .array(fc.tuple(fc.constantFrom('b', 'a', '1', '0', '', '__proto__', 'constructor'), tie('value')), {
          maxLength: 5,
        })
        .map((fields) => Object.fromEntries(fields)),
    })).value;
    await fc.assert(
      fc.property(value, (original) => {
        const copy = copyJson(original);
        expect(described(copy)).toEqual(described(structuredClone(original)));
      }),
      { seed: 1, numRuns: 300 },
    );
  });

  it('shares nothing with the original', () => {
    const original = { a: [{ b: 1 }] };
    const copy = copyJson(original);
    for (const item of copy.a) item.b = 2;
    copy.a.push({ b: 3 });
    expect(original).toEqual({ a: [{ b: 1 }] });
  });

  it('keeps a field of the name __proto__ apart from the prototype', () => {
    const copy = copyJson(JSON.parse('{"__proto__":{"a":[1]}}'));
    expect(JSON.stringify(copy)).toBe('{"__proto__":{"a":[1]}}');
    expect(Object.getPrototypeOf(copy)).toBe(Object.prototype);
  });
});

/** The value as lists of fields, which tells apart what `toEqual` does not: order, fields that are undefined, and fields from the prototype. */
function described(value: unknown): unknown {
  if (Array.isArray(value)) return ['list', ...value.map(described)];
  if (typeof value !== 'object' || value === null) return String(value) + typeof value;
  return Object.entries(value).map(([name, field]) => [name, described(field)]);
}
