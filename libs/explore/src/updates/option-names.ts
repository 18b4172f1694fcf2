import { isDeepStrictEqual } from 'node:util';
import { isRecord } from '@orrery/api/objects';
import type { ManifestObject } from '../scenario/scenario.ts';
import type { Content } from './sample-content.ts';

const retention = /retain|orphan|preserve|prune|delet|clean|garbage|\bkeep(?!er| ?alive)/;
/** The value of such a field names an option too, as in `reclaimPolicy: Retain`. */
const choice = /(policy|strategy)$/i;

/** Whether one of them has an option with which objects may outlive their sample on purpose. */
export function hasRetentionOption(objects: readonly ManifestObject[]): boolean {
  return objects.flatMap((object) => optionNames(object)).some((name) => retention.test(name));
}

/** Whether this change of `field` may rightly take the pods from a Service. */
export function changesSelector(field: string, before: Content, after: Content): boolean {
  return [field, ...optionNames(after, before)].some((name) => /selector/i.test(name));
}

/** The names of the options in `value` that differ from `before`, as lower-case words. Kinds, object names and free text are none. */
function optionNames(value: unknown, before?: unknown): string[] {
  if (!Array.isArray(value) && !isRecord(value)) return [];
  return Object.entries(value).flatMap(([key, item]) => {
    const earlier: unknown = Object(before)[key];
    if (isDeepStrictEqual(item, earlier)) return [];
    const isOption = typeof item === 'string' && (choice.test(key) || (key === 'name' && 'value' in value));
    return [wordsOf(key), ...(isOption ? [wordsOf(item)] : optionNames(item, earlier))];
  });
}

/** `example.com/keepPVCs` → `keep pvcs`. */
function wordsOf(name: string): string {
  return name
    .replace(/^.*\//, '')
    .replace(/(?<=[a-z\d])(?=[A-Z])|[_.-]/g, ' ')
    .toLowerCase();
}
