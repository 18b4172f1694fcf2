import { isCustom } from './compared-objects.ts';
import { type Condition, conditionsOf } from './conditions.ts';
import type { LiveObject } from './live-objects.ts';
import { type LoggedError, loggedErrors } from './logged-errors.ts';

/** How the wait for a step of the baseline has ended. */
export interface StepTiming {
  /** Patterns as in `ignore`, of what has kept changing with time alone up to this step. */
  readonly recurring: readonly string[];
  /** What the operator was still doing, such as `is in a reconcile`. */
  readonly blocked: string | undefined;
  /** The operator's own waits were skipped. */
  readonly followsClock: boolean;
}

/** What the operator itself says of a step. */
export interface StepEnding {
  /** Of all custom resources. */
  readonly conditions: readonly (Condition & { readonly key: string })[];
  /** An object still waits for a finalizer. */
  readonly isDeleting?: boolean;
  /** Those that it has not got past. */
  readonly errors: readonly LoggedError[];
  readonly timing?: StepTiming;
}

/** How `blocked` begins while a connection hangs. */
export const connectingText = 'is connecting';

const errorsMax = 3;
/** An operator may log a harmless error in each reconcile, and one or two of them follow its last write. */
const repeatsMin = 3;

/** `lateLog` is the part of the step's `log` since an object last changed. */
export function stepEnding(objects: readonly LiveObject[], log: string, lateLog: string): StepEnding {
  const late = new Map(loggedErrors(lateLog).map(({ id, count }) => [id, count]));
  const isLasting = ({ id, failsReconcile, isOfConnection }: LoggedError) =>
    (late.get(id) ?? 0) >= (failsReconcile || isOfConnection ? 1 : repeatsMin);
  return {
    conditions: objects
      .filter(({ type }) => isCustom(type))
      .flatMap(({ key, object }) => conditionsOf(object).map((condition) => ({ ...condition, key }))),
    isDeleting: objects.some(({ object }) => object.metadata.deletionTimestamp),
    errors: loggedErrors(log).filter(isLasting).slice(0, errorsMax),
  };
}

/** It has logged a failed connection, or still waits for one. */
export function isConnecting({ errors, timing }: StepEnding): boolean {
  return errors.some(({ isOfConnection }) => isOfConnection) || !!timing?.blocked?.startsWith(connectingText);
}

/** Why the operator seems not to have finished the step; empty if it has. */
export function signsOfBeingStuck(
  { conditions, errors, isDeleting, timing }: StepEnding,
  isDeletion = false,
): string[] {
  const isReady = conditions.some(({ meaning }) => meaning === 'ready');
  // Errors about what is gone keep nothing from being done.
  const isOver = isDeletion && !isDeleting;
  const blocks = ({ failsReconcile, isOfConnection, count }: LoggedError) =>
    !isOver && (failsReconcile || !isReady) && (isOfConnection || count >= repeatsMin);
  return [
    ...conditions.filter(({ meaning }) => meaning === 'unready').map(({ key, text }) => `${key} has ${text}`),
    ...errors.filter(blocks).map(({ text }) => `the operator fails with "${text}"`),
    ...(timing?.blocked && !isReady ? [`the operator ${timing.blocked} when the wait for it ends`] : []),
  ];
}
