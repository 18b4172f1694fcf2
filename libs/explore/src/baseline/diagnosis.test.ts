import { expect, it } from '@jest/globals';
import type { ObservedStep } from '../plans/calm-runs.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { connectingText, stepEnding } from '../state/step-ending.ts';
import { diagnose } from './diagnosis.ts';

const refused = 'dial tcp: connection refused';
const step = (log = '', writes = [{ effect: 'creates', key: 'Pod a' }]) =>
  ({
    writes,
    watched: [],
    simulatedPods: [{ image: 'db:1' }],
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
  expect(cures[0]).toContain('--requeue-wait');
});

it.each([true, false])('suggests go-clock only for a Go binary: %s', (isGoBinary) => {
  const { cures } = diagnose({ ...scenario(), isGoBinary }, [[step('', [])]]);
  expect(cures.join().includes('go build')).toBe(isGoBinary);
});

const unready = { conditions: [{ key: 'Note a', text: 'Ready=False', meaning: 'unready' }], errors: [] } as const;
const blockedBy = (blocked: string) => ({ ...unready, timing: { blocked, recurring: [], followsClock: false } });
const failingWith = (error: string) => step(`ERROR ${error}\n`.repeat(3)).ending;
const [server, job] = [{ image: 'db:1' }, { image: 'load:1', completedJob: 'load' }];
const ofJob = /^Job load .* simulated.*exitAfter: never/;

it.each([
  ['no error', unready, [server], [/--requeue-wait/, /^Its pods are simulated.*--run db:1=/]],
  ['a slow reconcile', blockedBy('is in a reconcile'), [], [/--requeue-wait/]],
  ['a hanging connection', blockedBy(`${connectingText} to port 1`), [server], [/^It cannot connect/]],
  ['a failed connection and no pod', failingWith(refused), [], [/^Start the server/]],
  ['a failed connection and a Job', failingWith(refused), [job], [ofJob, /--run load:1=/]],
  ['a failed connection, a Job and a server', failingWith(refused), [job, server], [/--run db:1=/, ofJob]],
  ['no error and a Job', unready, [job], [ofJob, /--requeue-wait/, /--run load:1=/]],
  ['a denied request', failingWith('pods is forbidden: User "a" cannot list'), [job], [/RBAC/, ofJob]],
  ['an invalid update', failingWith('spec: Forbidden: updates to statefulset spec'), [], [/--requeue-wait/]],
])('orders its advice for a stuck step with %s', (_, ending, simulatedPods, expected) => {
  const { cures } = diagnose(scenario(), [[{ ...step(), ending, simulatedPods }]]);
  expect(cures).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
});

it('asks about the namespace only if the idle operator got no events', () => {
  const curesWith = (watched: string[]) => diagnose(scenario(), [[{ ...step('', []), watched }]]).cures.join();
  expect(curesWith([])).toContain('watches the namespace');
  expect(curesWith(['notes'])).not.toContain('namespace');
});
