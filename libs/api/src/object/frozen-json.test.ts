import { isDeepStrictEqual } from 'node:util';
import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { freezeJson, frozenCopy } from './frozen-json.ts';

/** Few names and values, so that the neighbours often have the same parts, also in another order. */
const { json } = fc.letrec((tie) => ({
  json: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(null, true, 0, 1, '', 'a'),
    fc.array(tie('json'), { maxLength: 2 }),
    fc.dictionary(fc.constantFrom('a', 'b', '1', 'constructor'), fc.oneof(tie('json'), fc.constant(undefined))),
  ),
}));
const neighbours = json.map((value) => freezeJson(JSON.parse(JSON.stringify(value))));

function isFrozenThroughout(value: unknown): boolean {
  return Object.isFrozen(value) && (typeof value !== 'object' || Object.values(value ?? {}).every(isFrozenThroughout));
}

describe('a frozen copy', () => {
  it('is what printing and parsing would give, whatever it may share with', async () => {
    await fc.assert(
      fc.property(json, neighbours, neighbours, (value, first, second) => {
        const copy = frozenCopy(value, first, second);
        expect(JSON.stringify(copy)).toBe(JSON.stringify(value));
        expect(isDeepStrictEqual(copy, JSON.parse(JSON.stringify(value)))).toBe(true);
        expect(isFrozenThroughout(copy)).toBe(true);
      }),
      { seed: 1, numRuns: 1_000 },
    );
  });

  it('shares the parts that a neighbour has, and leaves the original mutable', () => {
    const [first, second] = freezeJson([{ spec: { ports: [1] } }, { status: { phase: 'Running' } }]);
    const value = { spec: { ports: [1] }, status: { phase: 'Running' } };
    const copy = frozenCopy(value, first, second);
    expect(copy?.spec).toBe(first?.spec);
    expect(copy?.status).toBe(second?.status);
    expect(Object.isFrozen(value.spec)).toBe(false);
  });

  it.each([[2n ** 60n], [Number.NaN], [-0], [new Date(0)], [[undefined]], [JSON.parse('{"__proto__":1}')]])(
    'is not made of %p, which JSON would change',
    (value) => expect(frozenCopy({ value })).toBeUndefined(),
  );
});
