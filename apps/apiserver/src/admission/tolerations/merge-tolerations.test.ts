import { expect, it } from '@jest/globals';
import type { Toleration } from '@orrery/api';
import { deepEqual } from '@orrery/api';
import * as fc from 'fast-check';
import { covers, mergeTolerations } from './merge-tolerations.ts';

const everything: Toleration = { operator: 'Exists' };
const key: Toleration = { key: 'k', operator: 'Exists' };
const value: Toleration = { key: 'k', operator: 'Equal', value: 'v', effect: 'NoSchedule' };
const briefly: Toleration = { key: 'k', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 5 };
const longer: Toleration = { ...briefly, tolerationSeconds: 50 };

it.each<[string, Toleration[], Toleration[], Toleration[]]>([
  ['different ones both stay', [value], [briefly], [value, briefly]],
  ['of equal ones the first stays', [value], [value], [value]],
  ['a key covers its values', [value], [key], [key]],
  ['everything covers keys', [key, value], [everything], [everything]],
  ['longer covers briefly', [briefly], [longer], [longer]],
  ['briefly does not cover longer', [longer], [briefly], [longer]],
])('%s', (_, first, second, merged) => {
  expect(mergeTolerations(first, second)).toEqual(merged);
});

it('keeps what comparing each toleration with each keeps', async () => {
  const toleration = fc.record(
    {
      key: fc.constantFrom('a', 'b'),
      operator: fc.constantFrom('Exists', 'Equal', 'Lt'),
      value: fc.constantFrom('1', '2'),
      effect: fc.constantFrom('NoExecute', 'NoSchedule'),
      tolerationSeconds: fc.nat(2),
    },
    { requiredKeys: [] },
  );
  const property = fc.property(fc.array(toleration), (all) => {
    const kept: typeof all = [];
    for (const [index, one] of all.entries()) {
      const later = all.slice(index + 1).filter((other) => !deepEqual(other, one));
      if (![...kept, ...later].some((other) => covers(other, one))) kept.push(one);
    }
    expect(mergeTolerations(all, [])).toEqual(kept);
  });
  await fc.assert(property, { seed: 1, numRuns: 2_000 });
});
