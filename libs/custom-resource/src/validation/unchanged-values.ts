import { deepEqual } from '@orrery/api';
import { isJsonObject, itemsOf, propertyOf, type Schema, valueSchemaOf } from '../schema/schema-node.ts';
import { listItemKey } from './list-uniqueness.ts';

/** The value before an update, and the schema that told which one it was. */
export interface OldValue {
  readonly value: unknown;
  readonly schema: Schema;
}

/** The old value of a field of an object; `undefined` where it had none, or where the schema does not know the field. */
export function oldField(old: OldValue | undefined, name: string): OldValue | undefined {
  if (!isJsonObject(old?.value) || !Object.hasOwn(old.value, name)) return undefined;
  const schema = propertyOf(old.schema, name) ?? valueSchemaOf(old.schema);
  return schema && { value: old.value[name], schema };
}

/** Finds the old values of the items of a list: they keep their identity over an update only where the list is a map. */
export function oldItems(old: OldValue | undefined): (item: unknown) => OldValue | undefined {
  const schema = old && itemsOf(old.schema);
  if (!schema || old.schema['x-kubernetes-list-type'] !== 'map' || !Array.isArray(old.value)) return () => undefined;
  const keys = old.schema['x-kubernetes-list-map-keys'] ?? [];
  const hasKeys = (item: unknown) => isJsonObject(item) && keys.every((key) => typeof (item[key] ?? null) !== 'object');
  // Of items with the same keys, the first counts.
  const objects = old.value.filter(hasKeys).reverse();
  const byKey = new Map(objects.map((value) => [listItemKey(value, keys), { value, schema }]));
  return (item) => (isJsonObject(item) ? byKey.get(listItemKey(item, keys)) : undefined);
}

/**
 * Which parts of one object has an update left as they were? Findings about those are forgiven, so that a schema may become stricter. Objects with
 * fields that their schema does not know count as changed, as upstream has it; so does every object as a whole, for its metadata.
 */
export class UnchangedValues {
  private readonly known = new WeakMap<object, boolean>();

  has(value: unknown, old: OldValue): boolean {
    if (typeof value !== 'object' || value === null) return deepEqual(value, old.value);
    return this.known.getOrInsertComputed(value, () => this.compare(value, old));
  }

  private compare(value: object, old: OldValue): boolean {
    if (Array.isArray(value)) return this.compareLists(value, old);
    if (!isJsonObject(old.value) || Object.keys(value).length !== Object.keys(old.value).length) return false;
    return Object.entries(value).every(([name, field]) => {
      const before = oldField(old, name);
      return before !== undefined && this.has(field, before);
    });
  }

  private compareLists(list: readonly unknown[], old: OldValue): boolean {
    if (!Array.isArray(old.value) || list.length !== old.value.length) return false;
    if (old.schema['x-kubernetes-list-type'] !== 'map') return deepEqual(list, old.value);
    const before = oldItems(old);
    return list.every((item) => {
      const oldItem = before(item);
      return oldItem !== undefined && this.has(item, oldItem);
    });
  }
}
