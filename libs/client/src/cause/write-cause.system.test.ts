import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { causeText, parseCause, triggersMax } from './write-cause.ts';

const revision = fc.integer({ min: 1, max: 10 ** 15 - 1 });
const cause = fc.record({
  controller: fc.string({ unit: 'grapheme', minLength: 1, maxLength: 20 }),
  reconcileId: fc.uuid(),
  triggers: fc.array(revision, { maxLength: triggersMax }),
  subject: revision,
  delayedBy: fc.constantFrom('timer', 'retry', undefined),
});

it('writes any cause as a valid header, and reads it back', async () => {
  const property = fc.property(cause, (given) => {
    expect(causeText(given)).toMatch(/^[!-~]+$/);
    expect(parseCause(causeText(given))).toEqual(given);
  });
  await fc.assert(property, { seed: 1 });
});

it('reads a damaged header as nothing, or as a cause within the limits', async () => {
  const property = fc.property(cause, fc.nat(), fc.nat(8), fc.string({ unit: 'binary' }), (given, at, cut, put) => {
    const text = causeText(given);
    const read = parseCause(text.slice(0, at % text.length) + put + text.slice((at % text.length) + cut));
    expect(read?.triggers.every(Number.isSafeInteger) ?? true).toBe(true);
    expect(read?.triggers.length ?? 0).toBeLessThanOrEqual(triggersMax);
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});

it.each(['', 'a', ';;;;', '%E0%A4%A;;;;', 'a;;1,,2;;', 'a;;1,2,3,4,5,6,7,8,9;;', 'a;;-1;;', 'a;;;;soon'])(
  'rejects %j',
  (text) => {
    expect(parseCause(text)).toBeUndefined();
  },
);
