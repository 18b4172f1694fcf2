import type { Chance } from '@orrery/testing/trials';
import type { ManifestObject } from '../scenario/scenario.ts';

/** The line that each fault adds to a timeline. */
export const faultTexts = {
  'kill-after-write': () => 'the operator is killed before the response reaches it, and starts again',
  'stale-restart': (write: string) => `the operator restarts, and its caches show the state from before "${write}"`,
  'stale-owner': (write: string) =>
    `the operator restarts, and its caches of custom resources show the state from before "${write}"`,
  'missed-states': () => 'the watches break: the operator sees only what is left after the next two steps',
  'stale-cache': (resource: string) => `the cache of ${resource} lags behind`,
  'lost-response': () => 'the response is lost',
  conflict: (write: string) => `somebody else changes the object just before "${write}"`,
  error: (write: string) => `"${write}" fails with status 500`,
  'kill-before-write': (write: string) => `the operator is killed just before "${write}", and starts again`,
  restart: () => 'the operator is restarted, with nothing to do',
  downtime: () => 'the operator is down during the next step',
  recreate: () => 'the next step follows as soon as the objects are gone',
  'delete-owned': (key: string) => `somebody deletes ${key}`,
  'edit-owned': (key: string) => `somebody edits ${key}`,
  'lost-pod': (key: string) => `${key} is deleted`,
  'lost-node': (key: string) => `the node of ${key} is down until its pods are evicted`,
};

/** They mark a write, and strike once the object that it has deleted exists again. */
export const restartsOnOldState = ['stale-restart', 'stale-owner'] as const;

export type Fault = keyof typeof faultTexts;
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
