import { isNote, type ServiceProblem } from '@orrery/diagnosis';
import type { Milliseconds } from '@orrery/runtime';
import type { CellTarget } from './cell-target.ts';
import type { Blame, Naming } from './matrix-result.ts';

/** What `orrery why` said once, and when it was asked and had finished. */
export interface Examination {
  readonly from: Milliseconds;
  readonly to: Milliseconds;
  readonly problems: readonly ServiceProblem[];
}

/** A cell's fault, and what was said since it began at `from`. */
export interface ExaminedFault {
  readonly target: CellTarget;
  readonly fault: string;
  readonly from: Milliseconds;
  /** Left out: the cluster cannot be examined. */
  readonly examinations?: readonly Examination[] | undefined;
}

/** Instances that respond do so within it; the rest of an examination is the wait for silent ones. */
const reportTime: Milliseconds = 500;
const restartingFaults = ['kill', 'crash-loop', 'disk-corrupt'];

export function namingOf(examined: ExaminedFault): Naming {
  const { target, fault, examinations } = examined;
  if (!examinations) return { state: 'not measured' };
  const explains = ({ reason, isCause }: ServiceProblem) =>
    reason === 'Restarted' ? restartingFaults.includes(fault) : isCause;
  const found = freshProblems(examined).find(({ problem }) => explains(problem) && names(problem, target));
  return found ? { state: 'named', after: found.after, sentence: found.problem.sentence } : { state: 'unnamed' };
}

/** The first sentence for each reason and set of blamed instances. */
export function blamesOf(examined: ExaminedFault): Blame[] {
  const blames = new Map<string, Blame>();
  for (const { problem, after } of freshProblems(examined)) {
    const { instances, host, isCause, reason, sentence } = problem;
    const blamed = instances.length === 0 && host !== undefined ? [host] : instances;
    const key = `${reason} ${blamed}`;
    if (!isCause || isNote(problem) || blamed.length === 0 || names(problem, examined.target)) continue;
    if (!blames.has(key)) blames.set(key, { blamed, after, sentence, ...(reason === 'Slow' && { isSlowness: true }) });
  }
  return [...blames.values()];
}

/** Those whose symptom was seen after the fault began, each with the time at which a user could have read it. */
export function freshProblems({ from, examinations = [] }: ExaminedFault) {
  return examinations.flatMap((one) =>
    one.problems
      .filter(({ ageMs }) => Math.min(one.to, one.from + reportTime) - ageMs >= from)
      .map((problem) => ({ problem, after: one.to - from })),
  );
}

function names({ instances, host }: ServiceProblem, { instance, hosts }: CellTarget): boolean {
  return instances.length > 0 ? instances.includes(instance) : host !== undefined && hosts.includes(host);
}
