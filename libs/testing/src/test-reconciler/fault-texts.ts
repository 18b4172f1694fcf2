import type { Milliseconds } from '@orrery/runtime';
import { slowness } from '../faults/faulty-process.ts';
import type { Chance } from '../trials/fault-plan.ts';
import { sharedFaultTexts } from '../trials/shared-fault-texts.ts';
import type { Fault } from './reconciler-test.ts';

/** Longer than a runtime waits for its own writes, so that the reconciler does meet the stale cache. */
export const staleness: Milliseconds = 8000;

const shared = sharedFaultTexts('controller');
const faultTexts: Readonly<Record<Fault, (target: string) => string>> = {
  ...shared,
  'lost-answer': shared['lost-response'],
  slow: (call) => `"${call}" takes ${slowness / 1000}s`,
  'stale-cache': (resource) => `the cache of ${resource} lags ${staleness / 1000}s behind`,
  'repeated-events': () => "this step's events come once more, old states after newer ones",
  haste: () => 'the next step follows before the controller is done',
  'round-trip': (resource) => `a client reads ${resource} and writes them back unchanged`,
  drift: (change) => `somebody ${change}`,
  recreate: (object) => `${object} is deleted, and created again under its name`,
  'delete-namespace': (namespace) => `the namespace ${namespace} is deleted`,
  'lost-node': (node) => `${node} is down until its pods are evicted`,
};

export function faultText({ fault, target }: Chance<Fault>): string {
  return faultTexts[fault](target);
}
