/** The indexes of the items that equal an earlier one, found in one pass. Objects need a key, such as `canonicalJson`. */
export function repeatsIn<T>(list: readonly T[], keyOf: (item: T) => unknown = (item) => item): ReadonlySet<number> {
  const seen = new Set<unknown>();
  const repeats = new Set<number>();
  for (const [index, item] of list.entries()) {
    const key = keyOf(item);
    if (seen.has(key)) repeats.add(index);
    seen.add(key);
  }
  return repeats;
}
