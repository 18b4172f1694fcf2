import { expect, it } from '@jest/globals';
import type { SurveyedStream } from '@orrery/bus';
import { streamLoss } from './stream-loss.ts';

const at = (delivered: number, deliveries = delivered) => [
  { name: 'billing', delivered, acknowledged: delivered, deliveries, pending: 0, unacknowledged: 0, isPulling: false },
];
const before = {
  name: 'orders',
  first: 1,
  last: 200,
  count: 200,
  counts: {},
  fill: 0.1,
  firstId: 'a',
  consumers: at(16),
};

it.each<[string, Partial<SurveyedStream>, string | undefined]>([
  ['has grown', { last: 300, count: 300 }, undefined],
  ['was rebuilt with its consumer further back', { consumers: at(10, 0) }, undefined],
  ['has made room', { first: 251, last: 300, count: 50, consumers: at(250) }, undefined],
  ['is empty again', { last: 0, count: 0, firstId: undefined }, 'had events up to #200, and now ends at #0'],
  ['was filled anew', { last: 300, count: 300, firstId: 'b' }, 'had events up to #200, and has started again'],
  ['has a gap', { count: 190 }, 'lacks 10 of the events #1 to #200'],
  ['was purged', { first: 201, count: 0, consumers: at(200, 17) }, 'no longer has the events #1 to #200'],
  ['has lost its head', { first: 101, count: 100, consumers: at(101, 1) }, 'no longer has the events #1 to #100'],
])('judges a stream that %s', (_, change, text) => {
  expect(streamLoss(before, { ...before, ...change })?.text).toBe(text && `the stream orders ${text}`);
});

it('does not take replayed dead letters for lost, unless their stream is gone', () => {
  const dead = { ...before, name: 'billing-dead', consumers: [] };
  expect(streamLoss(dead, { ...dead, first: 201, count: 0 })).toBeUndefined();
  expect(streamLoss(dead, undefined)?.text).toContain('is gone');
});
