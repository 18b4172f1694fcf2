import { type ApiObject, type FinalizeError, finalizeErrorAnnotation, finalizeErrorOf } from '@orrery/api/objects';
import type { Patch } from '@orrery/client';
import { errorMessage, formatTime, type Milliseconds, parseTime } from '@orrery/runtime';

const errorLengthMax = 500;
/** Each report changes the object, which runs `finalize` again at once. A message that is new each time would defeat the backoff. */
const reportIntervalMin: Milliseconds = 30_000;

/** The patch that records why `finalize` has failed, for `orrery why` and `kubectl describe`; `undefined` if none is due. */
export function finalizeReport(
  { metadata }: ApiObject,
  finalizer: string,
  thrown: unknown,
  now: Milliseconds,
): Patch | undefined {
  const error = errorMessage(thrown).slice(0, errorLengthMax);
  const last = finalizeErrorOf(metadata);
  if (last && (last.error === error || now - (parseTime(last.time) ?? 0) < reportIntervalMin)) return undefined;
  const report: FinalizeError = { finalizer, error, time: formatTime(now) };
  // The uid keeps it from a new object of the same name.
  const annotations = { [finalizeErrorAnnotation]: JSON.stringify(report) };
  return { type: 'merge', body: { metadata: { uid: metadata.uid, annotations } } };
}
