import { isRecord } from '../schema/json-object.ts';

/** JSON with the fields in order: equal values have equal texts, so that a map finds them without comparing each with each. */
export function canonicalJson(value: unknown): string {
  if (typeof value !== 'object') return JSON.stringify(value) ?? '';
  return JSON.stringify(value, (_, field: unknown) => {
    if (!isRecord(field)) return field;
    return Object.fromEntries(Object.entries(field).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
}
