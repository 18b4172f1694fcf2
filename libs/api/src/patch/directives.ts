import { setField } from '../object/set-field.ts';
import { goText, goTypeOf } from './go-text.ts';
import { isJsonArray, isJsonObject, type JsonArray, type JsonObject, type JsonValue } from './json-value.ts';
import { PatchError } from './patch-error.ts';

const orderPrefix = '$setElementOrder';
const deletionPrefix = '$deleteFromPrimitiveList';

/** What one object of a patch says besides values and `$patch`. */
interface Directives {
  /** Keys that survive in the original; the patch may set no others. */
  readonly retainKeys?: ReadonlySet<unknown> | undefined;
  /** Wanted order of lists, by field. */
  readonly elementOrders?: ReadonlyMap<string, JsonArray>;
  /** The object without these two. */
  readonly rest: JsonObject;
}

export function readDirectives(object: JsonObject): Directives {
  if (!hasDirectives(object)) return { rest: object };
  const { $retainKeys, ...fields } = object;
  const retainKeys = $retainKeys === undefined ? undefined : retainedKeys($retainKeys, fields);
  const elementOrders = new Map<string, JsonArray>();
  const rest: [string, JsonValue | undefined][] = [];
  for (const [key, value] of Object.entries(fields)) {
    if (key.startsWith(orderPrefix)) {
      const order = expectList(value);
      elementOrders.set(fieldAfter(orderPrefix, key, 'setElementOrder list'), order);
    } else rest.push([key, value]);
  }
  return { retainKeys, elementOrders, rest: Object.fromEntries(rest) };
}

/** The field that a `$deleteFromPrimitiveList/…` key names; `undefined` for other keys. */
export function deletionTarget(key: string): string | undefined {
  return key.startsWith(deletionPrefix) ? fieldAfter(deletionPrefix, key, 'primitive list') : undefined;
}

export function hasPatchDirective(value: JsonValue | undefined, nulls: 'dropped' | 'kept' = 'kept'): boolean {
  return isJsonObject(value) && value.$patch !== undefined && (value.$patch !== null || nulls === 'kept');
}

/** Without the nested objects that have a `$patch`, of whatever value. Other directives stay, and become unknown fields. */
export function withoutPatchDirectives(value: JsonValue, nulls: 'dropped' | 'kept'): JsonValue {
  if (isJsonArray(value))
    return value.filter((item) => !hasPatchDirective(item, nulls)).map((item) => withoutPatchDirectives(item, nulls));
  if (!isJsonObject(value)) return value;
  const kept: Record<string, JsonValue> = {};
  for (const key of Object.keys(value)) {
    const child = value[key];
    if (child === undefined || (child === null && nulls === 'dropped') || hasPatchDirective(child, nulls)) continue;
    setField(kept, key, withoutPatchDirectives(child, nulls));
  }
  return kept;
}

export function unknownPatchType(object: JsonObject): PatchError {
  return new PatchError('unmergeable', `unknown patch type: ${asGoString(object.$patch)} in map: ${goText(object)}`);
}

export function expectList(value: JsonValue | undefined): JsonArray {
  if (isJsonArray(value)) return value;
  throw unexpectedType([], value);
}

export function expectObject(value: JsonValue | undefined): JsonObject {
  if (isJsonObject(value)) return value;
  throw unexpectedType({}, value);
}

function unexpectedType(expected: JsonValue, value: JsonValue | undefined): PatchError {
  const received = value === null ? asGoString(null) : goTypeOf(value);
  return new PatchError('unmergeable', `expected a ${goTypeOf(expected)}, but received a ${received}`);
}

/** Go's `%s`. */
function asGoString(value: JsonValue | undefined): string {
  if (value === null) return '%!s(<nil>)';
  return typeof value === 'string' || typeof value === 'object' ? goText(value) : `%!s(${goTypeOf(value)}=${value})`;
}

/** All directives begin with a dollar; most objects have none. */
function hasDirectives(object: JsonObject): boolean {
  for (const key in object) if (key.startsWith('$')) return true;
  return false;
}

function fieldAfter(prefix: string, key: string, subject: string): string {
  if (key[prefix.length] !== '/') throw new PatchError('malformed', `invalid patch format of ${subject}`);
  return key.slice(prefix.length + 1);
}

function retainedKeys(listed: JsonValue, fields: JsonObject): ReadonlySet<unknown> {
  const keys = isJsonArray(listed) ? new Set(listed) : undefined;
  const isSet = (key: string) =>
    fields[key] !== null && !key.startsWith(orderPrefix) && !key.startsWith(deletionPrefix);
  if (keys && Object.keys(fields).every((key) => keys.has(key) || !isSet(key))) return keys;
  throw new PatchError('malformed', 'invalid patch format of retainKeys');
}
