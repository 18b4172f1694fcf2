import { expectObject, hasPatchDirective } from './directives.ts';
import { goText } from './go-text.ts';
import { isJsonObject, type JsonArray, type JsonValue } from './json-value.ts';
import { checkComparable, mergeKeyOf } from './merge-list.ts';
import { PatchError } from './patch-error.ts';

/** The patch's own list must be in the order that its `$setElementOrder` asks for. */
export function checkPatchOrder(patch: JsonArray, order: JsonArray, mergeKey: string | undefined): void {
  if (order.length === 0) return;
  const identity = (item: JsonValue | undefined) => (mergeKey ? mergeKeyOf(item, mergeKey) : item);
  let position = 0;
  for (const item of mergeKey ? patch.filter((one) => expectObject(one).$patch !== 'delete') : patch) {
    if (position < order.length && hasPatchDirective(item)) continue;
    if (!mergeKey && isJsonObject(order[position])) checkComparable(item);
    while (position < order.length && identity(item) !== identity(order[position])) position += 1;
    if (position === order.length) {
      throw new PatchError(
        'unmergeable',
        `The order in patch list:\n${goText(patch)}\n doesn't match $setElementOrder list:\n${goText(order)}\n`,
      );
    }
    position += 1;
  }
}

/** Each merged item needs its key, and the search for it in `order` must meet only objects. */
export function checkOrderable(merged: JsonArray, order: JsonArray, mergeKey: string): void {
  const stray = order.findIndex((item) => !isJsonObject(item));
  const reachable = stray < 0 ? undefined : new Set(order.slice(0, stray).map((item) => expectObject(item)[mergeKey]));
  for (const item of merged) {
    const key = mergeKeyOf(item, mergeKey);
    if (reachable && !reachable.has(key)) throw new PatchError('unmergeable', `value for key ${stray} is not a map`);
  }
}
