import { orElse } from '@orrery/runtime';
import type { ObjectMeta } from '../generated/kinds.ts';

/** On a deleted object, from an operator whose `finalize` throws. It is no Event, because a terminating namespace takes none. */
export const finalizeErrorAnnotation = 'orrery.dev/finalize-error';

/** The annotation's value, as JSON. */
export interface FinalizeError {
  readonly finalizer: string;
  readonly error: string;
  /** In RFC 3339. */
  readonly time: string;
}

/** `undefined` once that finalizer is gone, and for a value that somebody else has written. */
export function finalizeErrorOf({ annotations, finalizers }: ObjectMeta): FinalizeError | undefined {
  const found: FinalizeError = Object(orElse(() => JSON.parse(annotations?.[finalizeErrorAnnotation] ?? '{}'), {}));
  const isValid = typeof found.error === 'string' && typeof found.time === 'string';
  return isValid && finalizers?.includes(found.finalizer) ? found : undefined;
}
