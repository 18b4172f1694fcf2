import { isJsonArray, isJsonObject, type JsonObject, type JsonValue } from './json-value.ts';
import { type KeyOrders, keepWrittenOrder } from './key-order.ts';
import { PatchError } from './patch-error.ts';

/**
 * Applies an RFC 7386 merge patch: objects merge key by key, null removes, everything else replaces. The document is not
 * changed. An object of the API stays one: a patch that is no JSON object throws `PatchError`.
 */
export function applyMergePatch<T>(document: T, patch: unknown): T {
  if (!isJsonObject(patch)) throw new PatchError('malformed', 'Invalid JSON Patch');
  return merge(document as JsonValue, patch) as T;
}

/** Upstream sorts the keys of all that a patch adds, except in a list that replaces an object. */
export function noteMergePatchOrders(orders: KeyOrders, document: unknown, patch: unknown): void {
  if (!isJsonObject(document)) return;
  if (!isJsonObject(patch)) keepWrittenOrder(orders, patch);
  else for (const [key, part] of Object.entries(patch)) noteMergePatchOrders(orders, document[key], part);
}

function merge(target: JsonValue | undefined, patch: JsonValue): JsonValue {
  // Unlike the RFC, upstream also removes null fields from a list's items.
  if (isJsonArray(patch) && !isJsonObject(target)) return patch.map((item) => merge(undefined, item));
  if (!isJsonObject(patch)) return patch;
  const merged = new Map(Object.entries(isJsonObject(target) ? target : {}));
  for (const [key, value] of Object.entries(patch)) {
    if (value === null || value === undefined) merged.delete(key);
    else merged.set(key, merge(merged.get(key), value));
  }
  return Object.fromEntries(merged) as JsonObject;
}
