import { expect, it } from '@jest/globals';
import type { ObservedStep } from '../plans/calm-runs.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { stepEnding } from '../state/step-ending.ts';
import { diagnose } from './diagnosis.ts';

const refused = 'dial tcp: connection refused';
const pod = { key: 'Pod a', object: { kind: 'Pod', spec: { containers: [{ image: 'db:1' }] } } };
const step = (log = '', writes = [{ effect: 'creates', key: pod.key }]) =>
  ({
    writes,
    watched: [],
    objects: [pod],
    state: new Map(),
    ending: stepEnding([], log, log),
  }) as unknown as ObservedStep;
const scenario = (check?: string) =>
  ({
    installation: [],
    steps: ['apply', 'delete', 'patch'].map((action) => ({ name: action, action, objects: [], check })),
  }) as unknown as Scenario;

it('doubts a stuck step and the silent ones after it, and names the operand', () => {
  expect(diagnose(scenario(), [[step(refused), step(), step()]])).toMatchObject({
    doubts: ['stuck', 'stuck', 'stuck'],
    cures: [expect.stringContaining('--run db:1=COMMAND')],
  });
});

it('trusts a later step that ends ready', () => {
  const conditions = [{ key: 'Note a', text: 'Ready=True', meaning: 'ready' }] as const;
  const ready = { ...step(), ending: { conditions, errors: [] } };
  expect(diagnose(scenario(), [[step(refused), step(), ready]]).doubts).toEqual(['stuck', 'stuck', undefined]);
});

it.each([
  ['in a step with a check', scenario('true'), [[step(refused)]]],
  ['in one run of three', scenario(), [[step(refused)], [step()], [step()]]],
  ['after a finished deletion', scenario(), [[step(), step(refused)]]],
])('does not warn of an error %s', (_, given, runs) => {
  expect(diagnose(given, runs).warnings).toEqual([]);
});

it('calls a baseline idle in which nothing is created', () => {
  const { doubts, cures } = diagnose(scenario(), [[step('', [])]]);
  expect(doubts).toEqual(['idle']);
  expect(cures[0]).toContain('go-clock');
});

it('asks about the namespace only if the idle operator got no events', () => {
  const curesWith = (watched: string[]) => diagnose(scenario(), [[{ ...step('', []), watched }]]).cures.join();
  expect(curesWith([])).toContain('watches the namespace');
  expect(curesWith(['notes'])).not.toContain('namespace');
});
