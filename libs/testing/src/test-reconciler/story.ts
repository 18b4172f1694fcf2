import type { Milliseconds } from '@orrery/runtime';
import { slowness } from '../faults/faulty-process.ts';
import type { Chance } from './fault-plans.ts';
import type { Fault } from './reconciler-test.ts';

export interface StoryLine {
  /** Since the trial began. */
  readonly at: Milliseconds;
  readonly who: 'test' | 'FAULT' | 'controller';
  readonly text: string;
}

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
  restart: () => 'the controller is restarted, with nothing to do',
};

export function faultText({ fault, target }: Chance): string {
  return faultTexts[fault](target);
}

/** Lines of the controller that are told on each side of a fault, and before the end. */
const contextLines = 4;

/** The lines that matter: steps, faults, and what the controller did around the faults and at the end. */
export function tell(lines: readonly StoryLine[]): string[] {
  const marks = [...lines.flatMap(({ who }, index) => (who === 'FAULT' ? [index] : [])), lines.length];
  const told: string[] = [];
  let leftOut = 0;
  for (const [index, { at, who, text }] of lines.entries()) {
    if (who === 'controller' && !marks.some((mark) => Math.abs(mark - index) <= contextLines)) {
      leftOut += 1;
      continue;
    }
    if (leftOut > 0) told.push(`${''.padEnd(10)}controller  … ${leftOut} more`);
    leftOut = 0;
    told.push(`${(at / 1000).toFixed(2).padStart(7)}s  ${who.padEnd(10)}  ${text}`);
  }
  return told;
}
