import { expect, it } from '@jest/globals';
import { runAtOnce } from '@orrery/api';
import { boundedRegex } from '@orrery/cel';
import * as fc from 'fast-check';
import { matchesPattern } from './pattern-match.ts';

const atoms = ['a', 'b', 'K', '😀', '.', '(?s:.)', '(?i:k)', '[ab]', '[^a]', '\\pL', '\\s', '\\n', '[^\\s\\S]', ''];
const assertions = ['^', '$', '(?m:^)', '(?m:$)', '\\b', '\\B', '\\A', '\\z'];
const { pattern } = fc.letrec<{ pattern: string }>((tie) => ({
  pattern: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom(...atoms, ...assertions),
    fc.array(tie('pattern'), { minLength: 2, maxLength: 3 }).map((parts) => parts.join('')),
    fc.tuple(tie('pattern'), tie('pattern')).map(([left, right]) => `(${left}|${right})`),
    fc
      .tuple(tie('pattern'), fc.constantFrom('*', '+', '?', '*?', '{2}', '{1,3}'))
      .map(([part, times]) => `(?:${part})${times}`),
  ),
}));
const text = fc.string({
  unit: fc.constantFrom('a', 'b', 'k', 'K', '\u212a', '😀', ' ', '\n'),
  minLength: 1,
  maxLength: 6,
});

it('matches in slices exactly what re2js matches', async () => {
  await fc.assert(
    fc.property(pattern, text, fc.boolean(), (part, text, isWhole) => {
      const pattern = isWhole ? `^(?:${part})$` : part;
      expect(runAtOnce(matchesPattern(text, pattern, 1))).toBe(boundedRegex(pattern).test(text));
    }),
    { numRuns: 5_000, seed: 1 },
  );
});

it('pauses in proportion to the instructions that it follows', () => {
  const pauses = [...matchesPattern('a'.repeat(10_000), 'a{100}b', 10_000)];
  expect(pauses.length).toBeGreaterThan(90);
  expect(pauses.length).toBeLessThan(110);
});
