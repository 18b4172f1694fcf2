import { type Moment, type Operation, replacesObjects } from '@orrery/history';
import type { Observations, ObservedFault, ObservedReplacement } from '../view/observations.ts';

/** A killed container is still in its backoff after the fault is over. */
const aftermathMs = 60_000;
/** A paused clock runs while an operation needs it to. */
const clockSlackMs = 1_000;

/** The faults that are active or just over, the advances, the last restore, and whether the clock is paused. */
export function operationEvidence(operations: readonly Operation[], now: Moment): Observations {
  const begun = operations.filter(({ start }) => start.revision <= now.revision);
  const replacement = lastReplacement(begun, now.revision);
  const faults = begun
    .filter(({ kind, strikes, error }) => kind === 'fault' && strikes !== 0 && error === undefined)
    .flatMap((fault) => faultAt(fault, now, fault.id < (replacement?.id ?? '')) ?? []);
  const advances = begun.flatMap(({ id, kind, subject = '', start, end }) =>
    kind === 'advance' && end && id > (replacement?.id ?? '')
      ? { duration: subject, startMs: start.timeMs, endMs: end.timeMs }
      : [],
  );
  return { faults, advances, replacement: replacement && succeeded(replacement), isClockPaused: isPaused(begun, now) };
}

/** The newest restore, fork or import that has led to the state at a revision. */
export function lastReplacement(operations: readonly Operation[], revision: number): Operation | undefined {
  return operations.findLast(
    (one) => replacesObjects(one) && (one.start.revision < revision || one.end?.revision === revision),
  );
}

function succeeded({ kind, subject = '', end, error }: Operation): ObservedReplacement | undefined {
  return end && error === undefined ? { kind, subject, endMs: end.timeMs } : undefined;
}

function faultAt(fault: Operation, now: Moment, isBeforeRestore: boolean): ObservedFault | undefined {
  const { subject = '', targets = [], user, start, end, durationMs = 0 } = fault;
  const observed = { subject, targets, user, startMs: start.timeMs };
  // One whose process was killed has no end, but expires.
  const endMs = end?.timeMs ?? start.timeMs + durationMs;
  if (end ? end.revision > now.revision : now.timeMs < endMs) return observed;
  return isBeforeRestore || now.timeMs > endMs + aftermathMs ? undefined : { ...observed, endMs };
}

/** A restart resumes the clock without an operation, which shows in time that no operation accounts for. */
function isPaused(operations: readonly Operation[], now: Moment): boolean {
  if (operations.findLast(({ kind }) => kind === 'pause' || kind === 'resume')?.kind !== 'pause') return false;
  const moved = operations.findLast(({ kind }) => kind === 'pause' || kind === 'advance' || kind === 'restore');
  return moved?.end !== undefined && now.timeMs <= moved.end.timeMs + clockSlackMs;
}
