type Fields = Readonly<Record<string, unknown>>;

/** Freezes a JSON value with all its parts, so that changing one throws a `TypeError`. */
export function freezeJson<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) for (const item of value) freezeJson(item);
  else for (const name in value) freezeJson(value[name]);
  return Object.freeze(value);
}

/** Thrown through the walk. Not an `Error`: it needs no stack. */
const notPlain = Symbol('not plain JSON');

/**
 * A frozen value equal to `JSON.parse(JSON.stringify(value))`, in the order of its fields too. Parts that `first` or `second` have at the same place are
 * shared with them, not copied; both must be frozen throughout. `undefined` if the value holds something that JSON would change, such as a bigint.
 */
export function frozenCopy<T>(value: T, first?: unknown, second?: unknown): T | undefined {
  try {
    return shared(value, first, second) as T;
  } catch (error) {
    if (error === notPlain) return undefined;
    throw error;
  }
}

function shared(value: unknown, first: unknown, second: unknown): unknown {
  switch (typeof value) {
    case 'string':
      // The equal string that is in memory already.
      return value === first ? first : value === second ? second : value;
    case 'boolean':
      return value;
    case 'number':
      if (!Number.isFinite(value) || Object.is(value, -0)) throw notPlain;
      return value;
    case 'object':
      if (value === null || value === first || value === second) return value;
      if (Array.isArray(value)) return sharedItems(value, itemsOf(first), itemsOf(second));
      return sharedFields(value as Fields, fieldsOf(first), fieldsOf(second));
    default:
      throw notPlain;
  }
}

function sharedItems(items: readonly unknown[], first?: readonly unknown[], second?: readonly unknown[]): unknown {
  const copy = items.slice();
  let isFirst = first?.length === copy.length;
  let isSecond = second?.length === copy.length;
  for (let at = 0; at < copy.length; at++) {
    const item = shared(copy[at], first?.[at], second?.[at]);
    isFirst &&= item === first?.[at];
    isSecond &&= item === second?.[at];
    copy[at] = item;
  }
  return isFirst ? first : isSecond ? second : Object.freeze(copy);
}

function sharedFields(fields: Fields, first?: Fields, second?: Fields): unknown {
  if (typeof fields.toJSON === 'function') throw notPlain;
  const names: string[] = [];
  const values: unknown[] = [];
  let isFirst = first !== undefined;
  let isSecond = second !== undefined;
  for (const name in fields) {
    const field = fields[name];
    if (field === undefined) continue;
    if (name === '__proto__') throw notPlain;
    const ofFirst = first?.[name];
    const ofSecond = second?.[name];
    const value = shared(field, ofFirst, ofSecond);
    isFirst &&= value === ofFirst;
    isSecond &&= value === ofSecond;
    names.push(name);
    values.push(value);
  }
  if (isFirst && hasExactly(first, names)) return first;
  if (isSecond && hasExactly(second, names)) return second;
  const copy: Record<string, unknown> = {};
  for (let at = 0; at < names.length; at++) copy[names[at] as string] = values[at];
  return Object.freeze(copy);
}

function hasExactly(fields: Fields | undefined, names: readonly string[]): boolean {
  let at = 0;
  for (const name in fields) if (name !== names[at++]) return false;
  return at === names.length;
}

function itemsOf(value: unknown): readonly unknown[] | undefined {
  return Array.isArray(value) ? value : undefined;
}

function fieldsOf(value: unknown): Fields | undefined {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Fields) : undefined;
}
