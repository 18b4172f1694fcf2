import type { FaultId } from '@orrery/chaos';
import { type Chance, sharedFaultTexts } from '@orrery/testing/trials';
import type { ManifestObject } from '../scenario/scenario.ts';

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
export type TrialKind = Fault | 'field' | 'mix';
export const trialKinds = [...Object.keys(faultTexts), 'field', 'mix'] as readonly TrialKind[];

/** Changes of one field, one after another, and then back to what it was. */
export interface FieldEdits {
  readonly object: ManifestObject;
  /** `spec.ports[0].name`. */
  readonly field: string;
  readonly edits: readonly { readonly text: string; readonly spec: unknown }[];
}

/** One trial, as JSON. */
export interface TrialPlan {
  readonly name: string;
  /** The indexes of its first and last step. It begins with a calm run's snapshot. With `to` below `from` it takes no step. */
  readonly from: number;
  readonly to: number;
  readonly chances: readonly Chance<Fault>[];
  /** After the last step. */
  readonly field?: FieldEdits;
}
