import { expect, it } from '@jest/globals';
import type { ApiObject } from '@orrery/api/objects';
import { type Change, circleRuns, WriteCircles } from './write-circles.ts';

const object = (spec: number) => ({ metadata: {}, spec }) as unknown as ApiObject;
const ofSpec: Change = { previous: object(1), current: object(2) };
const ofStatus: Change = { previous: object(1), current: object(1) };
const deletion: Change = { previous: object(1), current: undefined };

it.each([
  { what: 'only its own writes', own: [ofStatus], others: [], declarative: false, reports: 1 },
  {
    what: 'changes of others while it waits in the queue',
    own: [ofStatus],
    others: [ofStatus],
    declarative: true,
    reports: 0,
  },
  { what: 'a rollout, step by step', own: [ofSpec], others: [ofStatus], declarative: false, reports: 0 },
  {
    what: 'answers to a spec that it keeps changing',
    own: [ofSpec],
    others: [ofStatus],
    declarative: true,
    reports: 1,
  },
  { what: 'a busy user', own: [ofSpec], others: [ofSpec], declarative: true, reports: 0 },
  { what: 'one deletion after the other', own: [ofStatus, deletion], others: [], declarative: false, reports: 0 },
  { what: 'batches', own: Array<Change>(500).fill(ofSpec), others: [], declarative: false, reports: 0 },
])('reports $reports circles for a key that meets $what', ({ own, others, declarative, reports }) => {
  const reported: string[] = [];
  const circles = new WriteCircles(declarative, (key) => reported.push(key));
  for (let run = 0; run < 3 * circleRuns; run++) {
    circles.begin('a');
    for (const change of own) circles.changed('a', change);
    circles.end('a', { caused: (change) => own.includes(change) });
    for (const change of others) circles.changed('a', { ...change });
  }
  expect(reported).toHaveLength(reports);
});
