import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type ApiObject, applyDefaults, checkShape, copyJson, strategyOf } from '@orrery/api';
import { allLongLists, type LongLists, withLongLists } from './bounded-work/long-lists.ts';
import { WorkCounter } from './bounded-work/work-counter.ts';

const counter = new WorkCounter();
beforeAll(() => counter.start());
afterAll(() => counter.stop());

const context = { now: '2026-01-01T00:00:00Z', namespace: 'default', newUid: () => 'uid', nameSuffix: () => 'abcde' };

/** Of defaulting and the strategy, for a create and for updates that replace each item. */
async function stepsOf(lists: LongLists, length: number): Promise<number> {
  const { info } = lists;
  const strategy = strategyOf(info);
  const [old, changed] = [1, 1 + length].map((first) => {
    const object = withLongLists(lists, length, (index) => first + index);
    return checkShape(info.typeName, { metadata: {}, ...object }).pruned;
  }) as [ApiObject, ApiObject];
  const { steps } = await counter.count(async () => {
    for (const object of [old, changed]) applyDefaults(info, object);
    const [created, reported] = [copyJson(changed), copyJson(changed)];
    strategy.prepareForCreate(created, context);
    strategy.validate(created);
    strategy.warnings?.(created, undefined);
    strategy.prepareForUpdate(changed, old, context);
    strategy.validateUpdate(changed, old);
    strategy.prepareForStatusUpdate(reported, old, context);
    strategy.validateStatusUpdate(reported, old);
  });
  return steps;
}

it.each(allLongLists().map((lists) => [lists.title, lists] as const))(
  'the work on %s grows in proportion to its lists',
  async (_, lists) => {
    const [short, long] = [await stepsOf(lists, 200), await stepsOf(lists, 800)];
    // Linear work gives 4, a little more where a message changes its form; quadratic work gives up to 16.
    expect(long / short).toBeLessThan(5.5);
  },
  60_000,
);
