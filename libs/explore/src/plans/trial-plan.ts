import type { FaultId } from '@orrery/chaos';
import { type Chance, sharedFaultTexts } from '@orrery/testing/trials';
import type { ManifestObject, Step } from '../scenario/scenario.ts';
import type { FieldEdits } from '../updates/field-trials.ts';
import type { Screening } from '../updates/screening.ts';

const shared = sharedFaultTexts('operator');

/** The line that each fault adds to a timeline. Their trials take turns in this order. */
export const faultTexts = {
  'kill-after-write': shared['kill-after-write'],
  'stale-restart': (write: string) => `the operator restarts, and its caches show the state from before "${write}"`,
  'stale-owner': (write: string) =>
    `the operator restarts, and its caches of custom resources show the state from before "${write}"`,
  'missed-states': shared['missed-states'],
  'stale-cache': (resource: string) => `the cache of ${resource} lags behind`,
  'lost-response': shared['lost-response'],
  conflict: shared.conflict,
  error: shared.error,
  'kill-before-write': shared['kill-before-write'],
  restart: shared.restart,
  downtime: shared.downtime,
  recreate: () => 'the next step follows as soon as the objects are gone',
  'delete-owned': (key: string) => `somebody deletes ${key}`,
  'edit-owned': (key: string) => `somebody edits ${key}`,
  'lost-pod': shared['lost-pod'],
  'lost-node': (key: string) => `the node of ${key} is down until its pods are evicted`,
} satisfies Record<Fault, (target: string) => string>;

/** They mark a write, and strike once the object that it has deleted exists again. */
export const restartsOnOldState = ['stale-restart', 'stale-owner'] as const;

export type Fault = FaultId<'explore'>;
export type TrialKind = Fault | 'field' | 'mix' | 'situation';
export const trialKinds = [...Object.keys(faultTexts), 'field', 'mix', 'situation'] as readonly TrialKind[];

/** What each of them adds to a timeline, and to the identity of a finding. */
export const situationTexts = {
  resync: 'a resync',
  addition: "another controller's addition",
  'other-name': 'a second instance',
  'other-namespace': 'a second instance in another namespace',
  rival: 'a conflict between two instances',
  bystanders: 'a deletion beside unrelated objects',
};

export type Situation = keyof typeof situationTexts;

/** Steps that replace those of the scenario after the index `after`: an update, and if possible the way back. */
export interface GeneratedUpdate {
  readonly after: number;
  readonly steps: readonly Step[];
}

/** One trial, as JSON. */
export interface TrialPlan {
  readonly name: string;
  /** The indexes of its first and last step. It begins with a calm run's snapshot. With `to` below `from` it takes no step. */
  readonly from: number;
  readonly to: number;
  readonly chances: readonly Chance<Fault>[];
  readonly update?: GeneratedUpdate | undefined;
  /** A run of the baseline, which is only observed. */
  readonly isCalm?: boolean;
  /** At most one of these three follows the last step. */
  readonly field?: FieldEdits;
  readonly screening?: Screening;
  readonly situation?: { readonly kind: Situation; readonly object: ManifestObject };
}

export function stepsWith(steps: readonly Step[], update: GeneratedUpdate | undefined): readonly Step[] {
  return update ? [...steps.slice(0, update.after + 1), ...update.steps] : steps;
}

/** Its only fault strikes an object when its only step is done. */
export function isAtRest({ from, to, chances: [only, another] }: TrialPlan): boolean {
  return from === to && !another && ['delete-owned', 'edit-owned', 'lost-pod'].includes(only?.fault ?? '');
}
