/** Equality of JSON values. Fields with the value `undefined` count as absent; the order of fields does not count. */
export function deepEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (Array.isArray(a) || Array.isArray(b)) return itemsEqual(a, b, deepEqual);
  return fieldsEqual(a as Fields, b as Fields, deepEqual);
}

type Fields = Readonly<Record<string, unknown>>;
/** `name`: of the field that holds the two values. */
type Equality = (a: unknown, b: unknown, name: string) => boolean;

/** Lists of equal items in the same order. */
export function itemsEqual(a: unknown, b: unknown, equal: (a: unknown, b: unknown) => boolean): boolean {
  return Array.isArray(a) && Array.isArray(b) && a.length === b.length && a.every((item, i) => equal(item, b[i]));
}

/** Own fields only: `constructor` and the like are names that users may give. */
export function fieldsEqual(a: Fields, b: Fields, equal: Equality): boolean {
  const ours = Object.keys(a);
  const theirs = Object.keys(b);
  // Mostly both have the same names in the same order, and none has to be looked up.
  let areAligned = ours.length === theirs.length;
  for (let at = 0; at < ours.length; at++) {
    const name = ours[at] as string;
    areAligned &&= name === theirs[at];
    if (!equal(a[name], areAligned || Object.hasOwn(b, name) ? b[name] : undefined, name)) return false;
  }
  return areAligned || theirs.every((name) => Object.hasOwn(a, name) || equal(undefined, b[name], name));
}
