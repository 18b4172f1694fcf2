import { describe, expect, it } from '@jest/globals';
import { SeededRandom } from '@orrery/runtime';
import { parseTraceParent, traceParentText } from './trace-parent.ts';

const context = { traceId: '4bf92f3577b34da6a3ce929d0e0e4736', spanId: '00f067aa0ba902b7' };
const ids = `${context.traceId}-${context.spanId}`;

describe('a traceparent', () => {
  it.each([
    [`00-${ids}-01`, true],
    [`00-${ids}-00`, false],
    [`00-${ids}-02`, false],
    [`00-${ids}-03`, true],
    [`cc-${ids}-01-future`, true],
  ])('%s is sampled: %s', (text, isSampled) => {
    expect(parseTraceParent(text)).toEqual({ ...context, isSampled });
  });

  it.each([
    '',
    `ff-${ids}-01`,
    `00-${ids}-01-more`,
    `cc-${ids}-01more`,
    `00-${ids.toUpperCase()}-01`,
    `00-${'0'.repeat(32)}-${context.spanId}-01`,
    `00-${context.traceId}-${'0'.repeat(16)}-01`,
  ])('%j is malformed', (text) => expect(parseTraceParent(text)).toBeUndefined());

  it('gives valid IDs or none, however it is damaged', () => {
    const random = new SeededRandom(1);
    for (let round = 0; round < 5_000; round++) {
      const letters = [...traceParentText(context)];
      letters.splice(random.integer(56), random.integer(3), ...'0f-G \n'.slice(random.integer(7)).slice(0, 2));
      const parsed = parseTraceParent(letters.join(''));
      if (parsed) expect(traceParentText(parsed)).toMatch(/^00-[\da-f]{32}-[\da-f]{16}-01$/);
    }
  });
});
