import type { Milliseconds } from '@orrery/runtime';
import { slowness } from '../faults/faulty-process.ts';
import type { Chance } from '../trials/fault-plan.ts';
import type { Fault } from './reconciler-test.ts';

/** Longer than a runtime waits for its own writes, so that the reconciler does meet the stale cache. */
export const staleness: Milliseconds = 8000;

const faultTexts: Readonly<Record<Fault, (target: string) => string>> = {
  'kill-after-write': () => 'the controller is killed before the answer reaches it, and starts again',
  'kill-before-write': (call) => `the controller is killed just before "${call}", and starts again`,
  error: (call) => `"${call}" fails with status 500`,
  'lost-answer': (call) => `the answer to "${call}" is lost`,
  conflict: (call) => `somebody else changes the object just before "${call}"`,
  slow: (call) => `"${call}" takes ${slowness / 1000}s`,
  'stale-cache': (resource) => `the cache of ${resource} lags ${staleness / 1000}s behind`,
  'missed-states': () => 'the watches break: the controller sees only what is left after the next two steps',
  'repeated-events': () => "this step's events come once more, old states after newer ones",
  downtime: () => 'the controller is down during the next step',
  haste: () => 'the next step follows before the controller is done',
  'round-trip': (resource) => `a client reads ${resource} and writes them back unchanged`,
  drift: (change) => `somebody ${change}`,
  recreate: (object) => `${object} is deleted, and created again under its name`,
  'lost-pod': (pod) => `${pod} is deleted`,
  'lost-node': (node) => `${node} is down until its pods are evicted`,
  restart: () => 'the controller is restarted, with nothing to do',
};

export function faultText({ fault, target }: Chance<Fault>): string {
  return faultTexts[fault](target);
}
