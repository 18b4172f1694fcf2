import { canonicalJson, duplicateValue, type FieldError, invalidValue } from '@orrery/api';
import {
  childPath,
  describedParts,
  isJsonObject,
  itemsOf,
  keyPath,
  propertyOf,
  type Schema,
  valueSchemaOf,
} from '../schema/schema-node.ts';

/** Lists of type `set` have no item twice, lists of type `map` no keys. */
export function validateListUniqueness(value: unknown, schema: Schema | undefined, path = ''): FieldError[] {
  if (!schema) return [];
  if (Array.isArray(value)) {
    const items = itemsOf(schema);
    return [
      ...ownErrors(value, schema, path),
      ...value.flatMap((item, i) => validateListUniqueness(item, items, `${path}[${i}]`)),
    ];
  }
  if (!isJsonObject(value)) return [];
  return describedParts(value, schema).flatMap((name) => {
    const field = value[name];
    const property = propertyOf(schema, name);
    if (property) return validateListUniqueness(field, property, childPath(path, name));
    return validateListUniqueness(field, valueSchemaOf(schema), keyPath(path, name));
  });
}

/** Text by which items of a list of type `map` are told apart; what is no object has no keys. */
export function listItemKey(item: unknown, keys: readonly string[]): string {
  return canonicalJson(keyFields(item, keys));
}

function ownErrors(list: readonly unknown[], schema: Schema, path: string): FieldError[] {
  switch (schema['x-kubernetes-list-type']) {
    case 'set':
      return duplicates(list, path);
    case 'map': {
      const odd = list.findIndex((item) => item !== null && !isJsonObject(item));
      if (odd >= 0) {
        return [invalidValue(`${path}[${odd}]`, list[odd], 'must be an object for an array of list-type map')];
      }
      const keys = schema['x-kubernetes-list-map-keys'] ?? [];
      return duplicates(
        list.map((item) => keyFields(item, keys)),
        path,
      );
    }
    default:
      return [];
  }
}

function keyFields(item: unknown, keys: readonly string[]): Record<string, unknown> {
  if (!isJsonObject(item)) return {};
  return Object.fromEntries(keys.filter((key) => Object.hasOwn(item, key)).map((key) => [key, item[key]]));
}

/** The second appearance of each value. */
function duplicates(values: readonly unknown[], path: string): FieldError[] {
  const counts = new Map<string, number>();
  return values.flatMap((value, i) => {
    const text = canonicalJson(value);
    const before = counts.get(text) ?? 0;
    counts.set(text, before + 1);
    return before === 1 ? [duplicateValue(`${path}[${i}]`, value)] : [];
  });
}
