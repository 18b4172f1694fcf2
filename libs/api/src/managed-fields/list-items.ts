import { isJsonObject, type JsonObject } from '../patch/json-value.ts';
import { isEnabled } from '../release/current-release.ts';
import { ManagedFieldsError } from './managed-fields-error.ts';
import type { ListMergeSchema } from './merge-schema.ts';
import { keyElement, type PathElement, valueElement } from './path-element.ts';

/** What tells an item of a `map` or `set` list from the others. Throws `ManagedFieldsError` for an item that nothing tells apart. */
export function itemElement(schema: ListMergeSchema, item: unknown): PathElement {
  const element = maybeElement(schema, item);
  if (element === undefined) throw new ManagedFieldsError(itemProblem(schema, item));
  return element;
}

/** Why an item of a `map` or `set` list has no element. */
export function itemProblem(schema: ListMergeSchema, item: unknown): string | undefined {
  if (schema.listType !== 'map') return setItemProblem(item);
  if (item === null) return 'associative list with keys may not have a null element';
  if (!isJsonObject(item)) return 'associative list with keys may not have non-map elements';
  const isMissing = (key: string) => keyOf(schema, item, key) === undefined;
  const missing = schema.keys.find(isMissing);
  if (missing === undefined) return undefined;
  const omits = 'associative list with keys has an element that omits';
  if (!isEnabled('listKeysAreOptional')) return `${omits} key field "${missing}" (and doesn't have default value)`;
  if (!schema.keys.every(isMissing)) return undefined;
  return `${omits} all key fields ["${schema.keys.join('" "')}"] (and doesn't have default values for any key fields)`;
}

function setItemProblem(item: unknown): string | undefined {
  if (typeof item !== 'object') return undefined;
  if (Array.isArray(item)) return 'not supported: associative list with lists as elements';
  return `associative list without keys has an element that's ${item === null ? 'an explicit null' : 'a map type'}`;
}

function keyOf({ items }: ListMergeSchema, item: JsonObject, key: string): unknown {
  const value = Object.hasOwn(item, key) ? item[key] : undefined;
  return value === undefined && items.kind === 'map' ? items.defaultOf?.(key) : value;
}

/** Items by what tells them apart, in their order; those of equal elements stand together, items that nothing tells apart are left out. */
export function groupItems(schema: ListMergeSchema, list: readonly unknown[]): Map<PathElement, unknown[]> {
  const groups = new Map<PathElement, unknown[]>();
  for (const item of list) {
    const element = maybeElement(schema, item);
    if (element === undefined) continue;
    groups.getOrInsert(element, []).push(item);
  }
  return groups;
}

/** `undefined` where `itemElement` fails: stored lists may be older than their schema. */
export function maybeElement(schema: ListMergeSchema, item: unknown): PathElement | undefined {
  if (schema.listType !== 'map') return typeof item === 'object' ? undefined : valueElement(item);
  if (!isJsonObject(item)) return undefined;
  const fields: [string, unknown][] = [];
  for (const key of schema.keys) {
    const value = keyOf(schema, item, key);
    if (value !== undefined) fields.push([key, value]);
  }
  return fields.length === 0 ? undefined : keyElement(fields);
}
