import type { ManifestObject } from '../scenario/scenario.ts';
import type { SampleChange } from './sample-changes.ts';
import { type Content, combined, edited } from './sample-content.ts';

/** Many changes of a sample in one trial. */
export interface Screening {
  readonly object: ManifestObject;
  readonly changes: readonly SampleChange[];
  /** `probe` looks for suspects, and `combine` makes one update of as many as work together. */
  readonly goal: 'probe' | 'combine';
}

export interface ScreeningResult {
  /** They make the operator write, and leave all ready. */
  readonly effective: SampleChange[];
  /** They seem to change only a creation; the operator may just be slow. */
  readonly delayed: SampleChange[];
  /** Each needs a trial of its own. Those with the same `sign` probably have one cause. */
  readonly suspects: { readonly change: SampleChange; readonly sign: string }[];
  /** Groups that it has not got to. */
  readonly remaining: SampleChange[][];
  /** The JSON merge patches of a combination. Validation may forbid the way back. */
  update?: { readonly patch: Content; readonly revert?: Content };
}

/** `from` with each of the changes of `base` that does not contradict it or an earlier one. */
export function withChanges(
  base: Content,
  changes: readonly SampleChange[],
  from = base,
): { content: Content; left: SampleChange[] } {
  const left: SampleChange[] = [];
  let content = from;
  for (const change of changes) {
    const next = combined(base, content, edited(base, change.edit));
    if (next) content = next;
    else left.push(change);
  }
  return { content, left };
}

export function halves<T>(items: readonly T[]): T[][] {
  const middle = Math.ceil(items.length / 2);
  return [items.slice(0, middle), items.slice(middle)];
}
