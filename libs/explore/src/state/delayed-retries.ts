import type { ApiObject } from '@orrery/api/objects';

/** How kopf records the progress of a handler, in an annotation with a prefix of the operator's choice. */
const progressRecord = /^\{"started":"[^"]+",.*"retries":(\d+)/;
const delay = /"delayed":"([^"]+)",/;

export function isProgressRecord(value: unknown): boolean {
  return typeof value === 'string' && progressRecord.test(value);
}

/** The handlers that have failed, and by default wait a minute. With `dueNow` as its annotation, one is retried at once. */
export function delayedRetries({ metadata }: ApiObject): { annotation: string; retries: number; dueNow: string }[] {
  return Object.entries(metadata.annotations ?? {})
    .filter(([, value]) => isProgressRecord(value) && delay.test(value))
    .map(([annotation, value]) => ({
      annotation,
      retries: Number(progressRecord.exec(value)?.[1]),
      dueNow: value.replace(delay, ''),
    }));
}
