import { BoundedMap } from '@orrery/runtime';
import { frozenCopy } from '../object/frozen-json.ts';
import type { FieldSet } from './field-set.ts';
import { type FieldsV1, formatFieldsV1, parseFieldsV1 } from './fields-v1.ts';

/* Objects of one template share their frozen `fieldsV1`, and a write leaves most managers as they are. Those are parsed and formatted once. */

const knownMax = 64;
const parsed = new BoundedMap<unknown, FieldSet>(knownMax);
const origins = new WeakMap<FieldSet, { readonly read: unknown; written?: FieldsV1 | undefined }>();

/** As `parseFieldsV1`. */
export function readFields(value: unknown): FieldSet {
  if (!Object.isFrozen(value)) return parseFieldsV1(value);
  return parsed.useOrCreate(value, () => {
    const set = parseFieldsV1(value);
    origins.set(set, { read: value });
    return set;
  });
}

/** As `formatFieldsV1`; the result may be frozen. */
export function writeFields(set: FieldSet): FieldsV1 {
  const origin = origins.get(set);
  if (origin) origin.written ??= frozenCopy(formatFieldsV1(set), origin.read);
  return origin?.written ?? formatFieldsV1(set);
}
