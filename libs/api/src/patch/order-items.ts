import { canonicalJson } from '../object/canonical-json.ts';
import { isJsonObject, type JsonArray, type JsonValue } from './json-value.ts';

/**
 * Orders a merged list. Items that `wanted` names stand in its order; the others keep the order of the `live` list, and each is
 * put before the first wanted item that the live list has behind it.
 */
export function orderItems(
  merged: JsonArray,
  wanted: JsonArray,
  live: JsonArray,
  mergeKey: string | undefined,
): JsonArray {
  const [inWanted, inLive] = [placesIn(wanted, mergeKey), placesIn(live, mergeKey)];
  const placed = merged.map((item) => {
    const identity = itemIdentity(item, mergeKey);
    return { item, wanted: inWanted.get(identity) ?? -1, live: inLive.get(identity) ?? -1 };
  });
  const named = placed.filter((one) => one.wanted >= 0).sort((a, b) => a.wanted - b.wanted);
  const others = inLiveOrder(placed.filter((one) => one.wanted < 0));
  const ordered: JsonValue[] = [];
  let next = 0;
  for (const { item, live: place } of named) {
    for (let other = others[next]; other && other.live >= 0 && other.live <= place; other = others[++next]) {
      ordered.push(other.item);
    }
    ordered.push(item);
  }
  return [...ordered, ...others.slice(next).map(({ item }) => item)];
}

/** Go sorts up to this many items by insertion. */
const insertionSortMax = 20;

/** Upstream's comparison puts an item that the live list lacks both before and after any other, so the algorithm decides. */
function inLiveOrder<T extends { readonly live: number }>(items: T[]): T[] {
  if (items.length > insertionSortMax) return items.sort((a, b) => a.live - b.live);
  const sorted: T[] = [];
  for (const item of items)
    sorted.splice(sorted.findLastIndex(({ live }) => live >= 0 && live <= item.live) + 1, 0, item);
  return sorted;
}

/**
 * The places of the live list once items were removed and added: as many added items as were removed count as standing at its
 * end. Upstream does so (its lists share memory), and the order of what it answers depends on it.
 */
export function placesAfter(live: JsonArray, merged: JsonArray, mergeKey: string | undefined): JsonArray {
  const [inMerged, inLive] = [placesIn(merged, mergeKey), placesIn(live, mergeKey)];
  const kept = live.filter((item) => inMerged.has(itemIdentity(item, mergeKey)));
  const added = merged.filter((item) => !inLive.has(itemIdentity(item, mergeKey)));
  return [...kept, ...added.slice(0, live.length - kept.length)];
}

/** The first index of each `itemIdentity`. */
export function placesIn(list: JsonArray, mergeKey: string | undefined): Map<string, number> {
  const places = new Map<string, number>();
  for (let index = list.length - 1; index >= 0; index -= 1) places.set(itemIdentity(list[index], mergeKey), index);
  return places;
}

/** Equal for objects with the same value of the merge key, and for other items that are equal. */
export function itemIdentity(item: JsonValue | undefined, mergeKey: string | undefined): string {
  return mergeKey && isJsonObject(item) ? `k${canonicalJson(item[mergeKey])}` : canonicalJson(item);
}
