import { expect, it } from '@jest/globals';
import type { ApiObject } from '@orrery/api/objects';
import type { Scenario, Step } from '../scenario/scenario.ts';
import type { ObservedStep, ObservedWrite } from './calm-runs.ts';
import { faultTrials } from './fault-trials.ts';
import { planTrials } from './plan-trials.ts';

const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' } } as ApiObject;
const key = 'ConfigMap default/a';
const step = (name: string, action: Step['action']): Step => ({ name, action, objects: [object] });
const write = (target: string, effect: ObservedWrite['effect'], more = {}) => ({
  target,
  effect,
  key,
  occurrence: 0,
  isConditional: false,
  followsOwnWrite: false,
  ...more,
});
const observed = (exists: boolean, ...writes: ObservedWrite[]): ObservedStep => ({
  ...{ writes, counts: new Map(), watched: [], simulatedPods: [], snapshot: new Uint8Array() },
  ending: { conditions: [], errors: [] },
  state: new Map(exists ? [[key, []]] : []),
  objects: exists ? [{ key, object }] : [],
});
const created = observed(
  true,
  write('create', 'creates'),
  write('update', 'updates', { isConditional: true, followsOwnWrite: true }),
);
const trials = faultTrials(
  [step('one', 'apply'), step('two', 'delete'), step('three', 'apply')],
  [created, observed(false, write('delete', 'deletes')), created],
).filter(({ isPruned }) => !isPruned);

it.each([
  ['kill-after-write', ['delete 1-1', 'create 0-0', 'update 0-0']],
  ['kill-before-write', ['delete 1-1', 'create 0-0']],
  ['conflict', ['update 0-0']],
  ['stale-restart', ['delete 1-2']],
])('keeps only the trials of %s that can differ', (kind, kept) => {
  const ofKind = trials.filter(({ fault }) => fault === kind);
  expect(ofKind.map(({ chances, from, to }) => `${chances[0]?.target} ${from}-${to}`)).toEqual(kept);
});

it('tries deletions and re-creation first, also with a stale cache', () => {
  const steps = [step('one', 'apply'), step('two', 'delete'), step('three', 'apply')];
  const deleted = { ...observed(false, write('delete', 'deletes')), watched: ['notes'] };
  const kinds = ['error', 'stale-cache', 'recreate', 'stale-restart'] as const;
  const { plans } = planTrials({ steps } as unknown as Scenario, [created, deleted, created], kinds, 1);
  expect(plans.slice(0, 3).map(({ name }) => name)).toEqual([
    'stale-restart delete in "two"',
    'recreate in "two"',
    'stale-cache notes and recreate in "two"',
  ]);
});
