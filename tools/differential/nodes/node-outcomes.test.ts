import { expect, it } from '@jest/globals';
import { share } from '../../test/variations.ts';
import { all, batches, constant, expectAgreement, record } from './node-outcomes.fixture.ts';
import { runSimulated } from './sides/simulated-side.ts';

it('the record has every scenario (run `npm run differential:nodes -- --record`)', () => {
  expect(Object.keys(record)).toEqual(all.map(({ name }) => name));
  expect(constant).toHaveLength(10);
});

it.each(batches([...constant, ...share(all, 6)]))(
  "simulated pods end as upstream's did, or say that they cannot know: batch %d",
  async (_, scenarios) => expectAgreement(scenarios, await runSimulated(scenarios)),
  180_000,
);
