import type { ApiObject, Condition } from '@orrery/api/objects';
import { withCondition } from '@orrery/controller';
import type { Milliseconds } from '@orrery/runtime';
import type { WithConditions } from './gateway-api.ts';

/** Why a condition is not as it should be. */
export interface Fault {
  readonly reason: string;
  readonly message: string;
  /** Of the condition. Default `False`. */
  readonly status?: 'True';
}

/** By the type of a condition. One without a fault is true, with its type as the reason. */
export type Verdicts = Readonly<Record<string, Fault | undefined>>;

/** The conditions of `before`, a part of the object's status, with the verdicts. */
export function conditionsOf(
  object: ApiObject,
  before: WithConditions | undefined,
  verdicts: Verdicts,
  now: Milliseconds,
): readonly Condition[] {
  const observedGeneration = object.metadata.generation;
  return Object.entries(verdicts).reduce((conditions, [type, fault]) => {
    const verdict = fault ? { status: 'False', ...fault } : { status: 'True', reason: type, message: '' };
    return withCondition(conditions, { type, observedGeneration, lastTransitionTime: '', ...verdict }, now);
  }, before?.conditions ?? []);
}
