import type { SimulatedPod } from '../baseline/simulated-pods.ts';
import { type Baseline, baselineOf, type State } from '../state/comparison.ts';
import type { Change, LiveObject } from '../state/live-objects.ts';
import type { StepEnding } from '../state/step-ending.ts';

/** A write of the operator that has changed an object. */
export interface ObservedWrite extends Pick<Change, 'key' | 'effect'> {
  /** `update websites/status default/shop`. */
  readonly target: string;
  /** Earlier such writes in its step. */
  readonly occurrence: number;
  /** It names the resourceVersion that it expects. */
  readonly isConditional: boolean;
  /** Nobody has changed anything since the operator's previous write. */
  readonly followsOwnWrite: boolean;
}

/** One step of a run without faults. */
export interface ObservedStep {
  readonly writes: readonly ObservedWrite[];
  /** Creations and deletions by anybody, by `countId`. */
  readonly counts: ReadonlyMap<string, number>;
  /** The resources whose watches had events. */
  readonly watched: readonly string[];
  readonly state: State;
  readonly ending: StepEnding;
  /** What was created or changed, as it is afterwards. */
  readonly objects: readonly Pick<LiveObject, 'key' | 'object'>[];
  readonly simulatedPods: readonly SimulatedPod[];
  /** The sentences of `orrery why`, if the step looks stuck. */
  readonly problems?: readonly string[] | undefined;
  /** The first of `objects` that is a Pending pod, unless the scenario means that. */
  readonly pendingPod?: { readonly key: string; readonly sentence: string } | undefined;
  /** Of the cluster afterwards. */
  readonly snapshot: Uint8Array;
}

/** What a trial has to arrive at after a step. */
export interface Expectation {
  readonly baseline: Baseline;
  /** Why a trial that differs from it may be right all the same. */
  readonly doubt?: 'stuck' | 'idle' | undefined;
  /** See `StepTiming`. */
  readonly recurring: readonly string[];
  /** The keys of what the operator creates. */
  readonly created: readonly string[];
  /** The ids of the errors that it logs to the end. */
  readonly errors: readonly string[];
  /** The highest of the calm runs. */
  readonly counts: ReadonlyMap<string, number>;
}

export function countId({ effect, key }: Pick<Change, 'key' | 'effect'>): string {
  return `${effect} ${key}`;
}

export function expectationsOf(runs: readonly (readonly ObservedStep[])[]): Expectation[] {
  return (runs[0] ?? []).map((_, index) => {
    const steps = runs.flatMap((run) => run[index] ?? []);
    const recurring = [...new Set(steps.flatMap(({ ending }) => ending.timing?.recurring ?? []))];
    const ascending = steps.flatMap(({ counts }) => [...counts]).sort(([, a], [, b]) => a - b);
    const created = steps.flatMap(({ writes }) =>
      writes.flatMap(({ effect, key }) => (effect === 'creates' ? key : [])),
    );
    const errors = steps.flatMap(({ ending }) => ending.errors.map(({ id }) => id));
    return {
      created: [...new Set(created)],
      errors: [...new Set(errors)],
      baseline: baselineOf(steps.map(({ state }) => state)),
      counts: new Map(ascending),
      recurring,
    };
  });
}
