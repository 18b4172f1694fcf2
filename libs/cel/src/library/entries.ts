import { type CelValue, OptionalValue, runtimeKind, typeNameOf, UintValue } from '../values/cel-value.ts';
import { isNumeric } from '../values/equality.ts';
import { ListValue } from '../values/list-value.ts';
import { isPlain, MapValue } from '../values/map-value.ts';
import { ObjectValue } from '../values/object-value.ts';
import { CelRuntimeError } from '../values/runtime-errors.ts';
import { doubleText } from './double-text.ts';

/** Go's types of what cannot be an index: as a literal, and as part of an object. */
const goTypes: Readonly<Record<string, readonly string[]>> = {
  null: ['types.Null', '<nil>'],
  list: ['*types.baseList', '[]interface {}'],
  map: ['*types.baseMap', 'map[string]interface {}'],
  timestamp: ['types.Timestamp'],
  duration: ['types.Duration'],
};

/** `container.key` and `container[key]`. Throws `CelRuntimeError`. */
export function requiredEntry(container: CelValue, key: CelValue): CelValue {
  if (container instanceof OptionalValue) return optionalEntry(container, key);
  const found = entryOf(container, key);
  if (found !== undefined) return found;
  throw new CelRuntimeError(
    `${container instanceof ListValue ? 'index out of bounds' : 'no such key'}: ${keyText(key)}`,
  );
}

/** The same with `?`. */
export function optionalEntry(container: CelValue, key: CelValue): OptionalValue {
  const found = entryOf(container, key);
  return found === undefined ? OptionalValue.none : OptionalValue.of(found);
}

/** `undefined` also where it is no container: `has(oldObject.spec)` is false for a creation. */
export function entryOf(container: CelValue, key: CelValue): CelValue | undefined {
  if (container instanceof OptionalValue)
    return container.value === undefined ? undefined : entryOf(container.value, key);
  if (typeof key !== 'string') checkQualifier(key, false);
  if (container instanceof MapValue) return container.get(key);
  if (container instanceof ObjectValue) return typeof key === 'string' ? container.get(key) : undefined;
  return container instanceof ListValue ? container.at(listIndex(key)) : undefined;
}

/** Throws `CelRuntimeError` for a value that selects from nothing. */
export function checkQualifier(key: CelValue, isLiteral: boolean): void {
  if (isPlain(key)) return;
  throw new CelRuntimeError(
    `invalid qualifier type: ${goTypes[runtimeKind(key)]?.at(isLiteral ? 0 : -1) ?? typeNameOf(key)}`,
  );
}

export function keyText(key: CelValue): string {
  return typeof key === 'number' ? doubleText(key) : String(key instanceof UintValue ? key.value : key);
}

function listIndex(key: CelValue): number {
  if (!isNumeric(key)) throw new CelRuntimeError(`unsupported index type '${typeNameOf(key)}' in list`);
  const index = Number(key instanceof UintValue ? key.value : key);
  if (!Number.isInteger(index)) throw new CelRuntimeError(`unsupported index value ${keyText(key)} in list`);
  return index;
}
