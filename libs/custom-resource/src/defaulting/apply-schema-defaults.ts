import { copyJson, JsonTally } from '@orrery/api';
import {
  describedParts,
  isForbiddenNull,
  isJsonObject,
  itemsOf,
  propertyOf,
  type Schema,
  valueSchemaOf,
} from '../schema/schema-node.ts';

/**
 * Fills in the schema's defaults, in place. A `null` that the schema does not allow counts as absent: it becomes the default
 * if there is one. Idempotent. Stops where the defaults add up to more than a request may hold, and gives the limit that they pass.
 */
export function applySchemaDefaults(value: unknown, schema: Schema | undefined): string | undefined {
  const added = new JsonTally();
  fill(value, schema, added);
  return added.excess;
}

function fill(value: unknown, schema: Schema | undefined, added: JsonTally): void {
  if (!schema || typeof value !== 'object' || added.excess !== undefined) return;
  if (Array.isArray(value)) defaultItems(value, itemsOf(schema), added);
  else if (isJsonObject(value)) defaultFields(value, schema, added);
}

function defaultItems(list: unknown[], schema: Schema | undefined, added: JsonTally): void {
  for (const [i, item] of list.entries()) {
    const isAbsent = schema?.default !== undefined && isForbiddenNull(item, schema);
    if (isAbsent && added.add(schema.default)) list[i] = copyJson(schema.default);
    fill(list[i], schema, added);
  }
}

function defaultFields(object: Record<string, unknown>, schema: Schema, added: JsonTally): void {
  for (const [name, property] of defaultedProperties(schema)) {
    if (Object.hasOwn(object, name) && !isForbiddenNull(object[name], property)) continue;
    added.bytes += name.length;
    if (added.add(property.default)) object[name] = copyJson(property.default);
  }
  for (const name of describedParts(object, schema)) {
    const known = propertyOf(schema, name) ?? valueSchemaOf(schema);
    if (known?.default !== undefined && isForbiddenNull(object[name], known) && added.add(known.default))
      object[name] = copyJson(known.default);
    fill(object[name], known, added);
  }
}

/** Found once for each schema: a list may have many items, and their schema many properties. */
const defaulted = new WeakMap<Schema, readonly (readonly [string, Schema])[]>();

function defaultedProperties(schema: Schema): readonly (readonly [string, Schema])[] {
  return defaulted.getOrInsertComputed(schema, () =>
    Object.entries(schema.properties ?? {}).filter(([, property]) => property.default !== undefined),
  );
}
