import { JsonTally } from '../limits/json-size.ts';
import { TypeSchemas } from '../schema/type-schemas.ts';
import {
  deletionTarget,
  expectList,
  hasPatchDirective,
  readDirectives,
  unknownPatchType,
  withoutPatchDirectives,
} from './directives.ts';
import { checkOrderable, checkPatchOrder } from './element-order.ts';
import { goText, goTypeOf } from './go-text.ts';
import { isJsonArray, isJsonObject, type JsonArray, type JsonObject, type JsonValue } from './json-value.ts';
import { checkComparable, holdObjects, mergeKeyOf, mergeList } from './merge-list.ts';
import { orderItems, placesAfter } from './order-items.ts';
import { PatchError } from './patch-error.ts';
import { type FieldRule, fieldRule, type PatchSchema } from './patch-rules.ts';

/**
 * Applies a strategic merge patch to an object of a built-in type: like a merge patch, but lists merge by their merge key where
 * the type says so, and directives (`$patch`, `$retainKeys`, `$deleteFromPrimitiveList/…`, `$setElementOrder/…`) steer it.
 * The document is not changed. Throws `PatchError`.
 */
export function applyStrategicMergePatch<T>(
  typeName: string,
  document: T,
  patch: unknown,
  types = TypeSchemas.builtIn(),
): T {
  if (!isJsonObject(patch) || !isJsonObject(document)) throw new PatchError('malformed', 'invalid JSON document');
  return new StrategicMerge().object(document, patch, { type: types.typeOf(typeName), types }) as T;
}

/** A patch that applies, as upstream quotes it when the result cannot be decoded: without the parts that merging has used up. */
export function spentPatchText(
  typeName: string,
  document: unknown,
  patch: unknown,
  types = TypeSchemas.builtIn(),
): string {
  const remains = new Map<JsonValue, JsonValue>();
  new StrategicMerge(remains).object(document as JsonObject, patch as JsonObject, {
    type: types.typeOf(typeName),
    types,
  });
  const spent = (part: JsonValue = null): JsonValue => {
    const left = remains.get(part) ?? part;
    if (!isJsonObject(left)) return isJsonArray(left) ? left.map(spent) : left;
    return Object.fromEntries(Object.entries(left).map(([key, child]) => [key, spent(child)]));
  };
  return goText(spent(patch as JsonValue));
}

type Field = JsonValue | undefined;

/** Upstream takes a field and its `$deleteFromPrimitiveList` in random order, and fails if the deletion meets objects. This is the order that may succeed. */
function inMergeOrder(fields: ReadonlyMap<string, Field>): [string, Field][] {
  const rank = (name: string) => {
    const target = deletionTarget(name);
    const list = target === undefined ? undefined : fields.get(target);
    if (list === undefined) return 0;
    if (!isJsonArray(list) || list.length === 0) return 1;
    return isJsonObject(list[0]) ? -1 : 0;
  };
  return [...fields].sort(([a], [b]) => rank(a) - rank(b));
}

/** An assignment to `__proto__` would change the prototype. */
function isPlainName(name: string): boolean {
  return !name.startsWith('$') && name !== '__proto__';
}

class StrategicMerge {
  /** The list items that were merged anew because the patch names their key more than once. */
  private readonly repeats = new JsonTally();

  /** `remains` gets what is left of each object of the patch. */
  constructor(private readonly remains?: Map<JsonValue, JsonValue>) {}

  object(original: JsonObject, patch: JsonObject, schema: PatchSchema): JsonObject {
    const names = Object.keys(patch);
    if (this.remains === undefined && names.every(isPlainName)) return this.plain(original, patch, names, schema);
    if (hasPatchDirective(patch)) return this.replacement(patch);
    const { retainKeys, elementOrders = [], rest } = readDirectives(patch);
    const fields = Object.entries(original);
    const merged = new Map(retainKeys ? fields.filter(([key]) => retainKeys.has(key)) : fields);
    const pending = new Map(Object.entries(rest));
    for (const [key, order] of elementOrders) {
      const [live, items] = [merged.get(key), pending.get(key)].map((list) =>
        list === undefined ? list : expectList(list),
      );
      const rule = fieldRule(schema, key, 'list');
      if (live || items) merged.set(key, this.ordered(live, items, order, rule));
      pending.delete(key);
    }
    this.remains?.set(patch, Object.fromEntries(pending));
    for (const [name, value] of inMergeOrder(pending)) {
      const key = deletionTarget(name) ?? name;
      const result = this.field(key, merged.get(key), value, schema, key !== name);
      if (result === undefined) merged.delete(key);
      else merged.set(key, result);
    }
    return Object.fromEntries(merged);
  }

  /** Most objects of a patch have no directive. */
  private plain(original: JsonObject, patch: JsonObject, names: readonly string[], schema: PatchSchema): JsonObject {
    const merged: Record<string, Field> = { ...original };
    for (const name of names) {
      const before = Object.hasOwn(original, name) ? original[name] : undefined;
      const result = this.field(name, before, patch[name], schema, false);
      if (result === undefined) delete merged[name];
      else merged[name] = result;
    }
    return merged as JsonObject;
  }

  private replacement(patch: JsonObject): JsonObject {
    const { $patch, ...rest } = patch;
    if ($patch === 'delete') return {};
    if ($patch !== 'replace') throw unknownPatchType(patch);
    this.remains?.set(patch, rest);
    return rest;
  }

  /** `isDeletion`: from `$deleteFromPrimitiveList`, which merges as usual what is no list of scalars. */
  private field(key: string, original: Field, patch: Field, schema: PatchSchema, isDeletion: boolean): Field {
    if (patch === null || patch === undefined) return undefined;
    if (isJsonObject(original) && isJsonObject(patch)) {
      const rule = fieldRule(schema, key, 'object');
      return rule.replace ? patch : this.object(original, patch, rule.child);
    }
    if (isJsonArray(original) && isJsonArray(patch)) {
      const rule = fieldRule(schema, key, 'list');
      if (isDeletion) return this.deleted(original, patch, rule);
      return rule.merge ? this.list(original, patch, rule) : patch;
    }
    return isDeletion && goTypeOf(original) !== goTypeOf(patch) ? original : this.added(patch);
  }

  private added(patch: JsonValue): Field {
    if (this.remains) {
      for (const part of isJsonArray(patch) ? patch : [patch])
        this.remains.set(part, withoutPatchDirectives(part, 'dropped'));
    }
    return hasPatchDirective(patch, 'dropped') ? undefined : withoutPatchDirectives(patch, 'dropped');
  }

  private deleted(original: JsonArray, patch: JsonArray, rule: FieldRule): JsonArray {
    if (original.length === 0) return original;
    if (holdObjects(original, patch)) return this.list(original, patch, rule);
    const deleted = new Set(patch);
    return original.filter((item) => !deleted.has(item));
  }

  private list(original: JsonArray, patch: JsonArray, rule: FieldRule): JsonArray {
    return mergeList(original, patch, rule, (item, change, isRepeat) => {
      if (isRepeat && !this.repeats.add(item)) {
        throw new PatchError(
          'tooLarge',
          `list items whose merge key the patch repeats add up to ${this.repeats.excess}`,
        );
      }
      return this.object(item, change, rule.child);
    });
  }

  private ordered(
    original: JsonArray | undefined,
    patch: JsonArray | undefined,
    order: JsonArray,
    rule: FieldRule,
  ): JsonArray {
    const { mergeKey } = rule;
    const [live, items] = [original ?? [], patch ?? []];
    checkPatchOrder(items, order, mergeKey);
    let merged = original ?? expectList(withoutPatchDirectives(items, 'kept'));
    if (original && patch) merged = rule.merge ? this.list(original, patch, rule) : patch;
    if (mergeKey) checkOrderable(merged, order, mergeKey);
    else [...order, ...merged].forEach(checkComparable);
    if (holdObjects(live, items)) for (const item of order) mergeKeyOf(item, mergeKey ?? '');
    const isReplaced = !rule.merge || items.some((item) => isJsonObject(item) && item.$patch === 'replace');
    return orderItems(merged, order, isReplaced ? live : placesAfter(live, merged, mergeKey), mergeKey);
  }
}
