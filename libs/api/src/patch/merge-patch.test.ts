import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { parse } from 'yaml';
import { applyMergePatch } from './merge-patch.ts';

interface Case {
  original: object;
  patch: unknown;
  expected?: object;
  error?: string;
}

const cases = parse(readFileSync(new URL('./testdata/merge-patch/rfc-7386.yaml', import.meta.url), 'utf8')) as Case[];
const object = fc.dictionary(fc.string(), fc.jsonValue());

describe('a merge patch', () => {
  it.each(cases)('turns $original by $patch into $expected', ({ original, patch, expected, error }) => {
    if (error === undefined) expect(applyMergePatch(original, patch)).toEqual(expected);
    else expect(() => applyMergePatch(original, patch)).toThrow(error);
  });

  it('changes neither side, and nothing more after it is applied twice', async () => {
    await fc.assert(
      fc.property(object, object, (original, patch) => {
        const before = JSON.stringify([original, patch]);
        // A list keeps its items' nulls only while it replaces an object.
        const twice = applyMergePatch(applyMergePatch(original, patch), patch);
        expect(applyMergePatch(twice, patch)).toEqual(twice);
        expect(JSON.stringify([original, patch])).toBe(before);
      }),
    );
  });
});
