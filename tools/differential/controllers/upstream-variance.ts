/** All that is left out of the comparison, because it differs between two runs of upstream. */
import type { Event } from '@orrery/api/objects';

const randomValues: readonly (readonly [RegExp, string])[] = [
  [/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, '<uid>'],
  [/(?<="resourceVersion":")\d+/g, '<revision>'],
  [/\d{4}-\d\d-\d\dT[\d:]{8}(\.\d+)?/g, '<time>'],
  [/\w{3}, \d\d \w{3} \d{4} [\d:]{8}/g, '<date>'],
  [/\b10\.\d+\.\d+\.\d+/g, '<ip>'],
  [/(?<="(ca\.crt|token)":")[^"]{100,}/g, '<credential>'],
  [/-[bcdfghjklmnpqrstvwxz2456789]{5}\b/g, '-*'],
];

/** `suffixes` are numbered: a CronJob's depend on the time, and template hashes on the Go types of upstream's release. */
export function withoutRandomValues(json: string, namespace: string, suffixes: readonly string[]): string {
  const masked = randomValues.reduce((text, [pattern, mask]) => text.replace(pattern, mask), json);
  return suffixes
    .reduce((text, suffix, index) => text.replaceAll(suffix, `<${index + 1}>`), masked)
    .replaceAll(namespace, '$ns');
}

/** Lists in the order of a Go map, of random addresses, or of concurrent writers. */
export function isUnordered(path: string): boolean {
  return /(^|\.)(endpoints|subsets|addresses|notReadyAddresses|taints)$/.test(path);
}

const racyFields: readonly RegExp[] = [
  // Changes that arrive together are written together.
  /^EndpointSlice\S+ metadata\.generation /,
  // The trigger time is dropped by a retry after a conflict, and by a second sync of a slice without ports.
  /^Endpoint.*(last-change-trigger-time|f:annotations\.\.) = /,
];

export function isRacyField(line: string): boolean {
  return racyFields.some((pattern) => pattern.test(line));
}

const racyEvents: readonly RegExp[] = [
  // A write from a stale cache, which is then retried.
  /the object has been modified|already exists/,
  // From the tenth retry on.
  /\(combined from similar events\)/,
  // Only if the binder's periodic sync falls between a pod's creation and its scheduling.
  /^WaitForPodScheduled /,
];

export function isRacyEvent({ reason, message }: Event): boolean {
  return racyEvents.some((pattern) => pattern.test(`${reason} ${message}`));
}
