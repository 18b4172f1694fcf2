import { expectObject, unknownPatchType } from './directives.ts';
import { goText, goTypeOf } from './go-text.ts';
import { isJsonArray, isJsonObject, type JsonArray, type JsonObject, type JsonValue } from './json-value.ts';
import { itemIdentity, orderItems, placesIn } from './order-items.ts';
import { PatchError } from './patch-error.ts';
import type { FieldRule } from './patch-rules.ts';

/** Merges an item of the patch into the item of the original with the same key. `isRepeat`: the patch has named that key before. */
export type MergeItem = (original: JsonObject, patch: JsonObject, isRepeat: boolean) => JsonObject;

/** Merges two lists: scalars as a set, objects by the merge key of the field. */
export function mergeList(original: JsonArray, patch: JsonArray, rule: FieldRule, mergeItem: MergeItem): JsonArray {
  if (original.length === 0 && patch.length === 0) return original;
  if (holdObjects(original, patch)) return mergeObjects(original, patch, rule, mergeItem);
  return orderItems([...new Set([...original, ...patch])], patch, original, undefined);
}

/** Whether the items of both lists are objects. Throws unless there are some, and all of one type. */
export function holdObjects(original: JsonArray, patch: JsonArray): boolean {
  const items = [...original, ...patch];
  if (items.length === 0) throw new PatchError('unmergeable', 'no elements in any of the given slices');
  if (isJsonArray(items[0])) throw new PatchError('notApplicable', 'lists of lists are not supported');
  const type = goTypeOf(items[0]);
  if (items.every((item) => goTypeOf(item) === type)) return isJsonObject(items[0]);
  throw new PatchError('unmergeable', `list element types are not identical: ${goText([original, patch])}`);
}

function mergeObjects(original: JsonArray, patch: JsonArray, rule: FieldRule, mergeItem: MergeItem): JsonArray {
  const { mergeKey } = rule;
  if (!mergeKey) throw new PatchError('unmergeable', 'cannot merge lists without merge key for struct');
  const special = applyItemDirectives(original, patch, mergeKey);
  const merged = [...special.original];
  const places = placesIn(merged, mergeKey);
  const named = new Set<string>();
  for (const item of special.patch) {
    const identity = identityOf(item, mergeKey);
    const index = places.get(identity);
    if (index === undefined) places.set(identity, merged.push(item) - 1);
    else merged[index] = mergeItem(merged[index] as JsonObject, item, named.has(identity));
    named.add(identity);
  }
  for (const item of merged) checkComparable(mergeKeyOf(item, mergeKey));
  return orderItems(merged, special.patch, special.original, mergeKey);
}

/** `{$patch: delete, <mergeKey>: x}` takes an item out, `{$patch: replace}` anywhere in the list replaces all of it. */
function applyItemDirectives(
  original: JsonArray,
  patch: JsonArray,
  mergeKey: string,
): { original: JsonArray; patch: JsonObject[] } {
  const plain: JsonObject[] = [];
  const deleted = new Set<string>();
  let replace = false;
  for (const item of patch.map(expectObject)) {
    switch (item.$patch) {
      case undefined:
        plain.push(item);
        break;
      case 'replace':
        replace = true;
        break;
      case 'delete':
        deleted.add(identityOf(item, mergeKey));
        break;
      case 'merge':
        throw new PatchError('unmergeable', 'merging lists cannot yet be specified in the patch');
      default:
        throw unknownPatchType(item);
    }
  }
  return replace
    ? { original: plain, patch: [] }
    : { original: original.filter((item) => !deleted.has(itemIdentity(item, mergeKey))), patch: plain };
}

function identityOf(item: JsonObject, mergeKey: string): string {
  mergeKeyOf(item, mergeKey);
  return itemIdentity(item, mergeKey);
}

/** Throws for an item without one. */
export function mergeKeyOf(item: JsonValue | undefined, mergeKey: string): JsonValue {
  const value = expectObject(item)[mergeKey];
  if (value !== undefined) return value;
  throw new PatchError('unmergeable', `map: ${goText(item)} does not contain declared merge key: ${mergeKey}`);
}

/** Upstream panics here, and closes the connection. */
export function checkComparable(identity: JsonValue | undefined): void {
  if (typeof identity !== 'object' || identity === null) return;
  throw new PatchError(
    'malformed',
    `list items can be matched only by a scalar merge key or value, not by ${goText(identity)}`,
  );
}
