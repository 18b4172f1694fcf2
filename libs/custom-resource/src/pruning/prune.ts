import { Findings } from '@orrery/api';
import {
  childPath,
  describedParts,
  isEmbedded,
  isForbiddenNull,
  isJsonObject,
  isPreserving,
  itemsOf,
  propertyOf,
  type Schema,
  valueSchemaOf,
  valuesOf,
} from '../schema/schema-node.ts';

/** What every resource has, also where its schema does not say so. */
export const metaFields: ReadonlySet<string> = new Set(['apiVersion', 'kind', 'metadata']);

/**
 * Drops the fields that the schema does not know, in place, and gives their paths, sorted. `isResource`: the value is an object of the
 * API, whose own `apiVersion`, `kind` and `metadata` stay.
 */
export function prune(value: unknown, schema: Schema, isResource: boolean): string[] {
  const pruning = new Pruning();
  const root = isResource ? { ...schema, 'x-kubernetes-embedded-resource': true } : schema;
  pruning.value(value, root, '');
  return pruning.dropped.items.sort();
}

/** Drops the fields that are `null` although their schema is not nullable and has no default, in place. */
export function pruneNulls(value: unknown, schema: Schema | undefined): void {
  if (schema === undefined) return;
  if (Array.isArray(value)) for (const item of value) pruneNulls(item, itemsOf(schema));
  if (!isJsonObject(value)) return;
  for (const name of describedParts(value, schema)) {
    const known = propertyOf(schema, name) ?? valueSchemaOf(schema);
    if (isForbiddenNull(value[name], known) && known?.default === undefined) delete value[name];
    else pruneNulls(value[name], known);
  }
}

class Pruning {
  readonly dropped = new Findings();

  /** No schema: nothing is known of what is inside. */
  value(value: unknown, schema: Schema | undefined, path: string): void {
    if (schema && isPreserving(schema)) this.preserved(value, schema, path);
    else if (Array.isArray(value)) this.items(value, schema && itemsOf(schema), path);
    else if (isJsonObject(value)) this.fields(value, schema, path);
  }

  private items(list: readonly unknown[], schema: Schema | undefined, path: string): void {
    for (const [i, item] of list.entries()) this.value(item, schema, `${path}[${i}]`);
  }

  private fields(object: Record<string, unknown>, schema: Schema | undefined, path: string): void {
    for (const name of Object.keys(object)) {
      const value = object[name];
      if (schema && isEmbedded(schema) && metaFields.has(name)) continue;
      const at = childPath(path, name);
      const property = propertyOf(schema, name);
      if (property) this.value(value, property, at);
      else if (schema && valuesOf(schema) !== undefined) this.value(value, valueSchemaOf(schema), at);
      else {
        delete object[name];
        this.dropped.add(at);
      }
    }
  }

  /** Unknown fields stay, those of items as well; fields and values that the schema specifies are pruned by their own schemas. */
  private preserved(value: unknown, schema: Schema, path: string): void {
    if (Array.isArray(value)) {
      const items = itemsOf(schema);
      if (items) for (const [i, item] of value.entries()) this.preserved(item, items, `${path}[${i}]`);
    } else if (isJsonObject(value)) this.specified(value, schema, path);
  }

  private specified(object: Record<string, unknown>, schema: Schema, path: string): void {
    for (const name of describedParts(object, schema)) {
      const value = object[name];
      if (isEmbedded(schema) && metaFields.has(name)) continue;
      const property = propertyOf(schema, name);
      if (property) this.value(value, property, childPath(path, name));
      else if (valuesOf(schema) !== undefined) this.value(value, valueSchemaOf(schema), childPath(path, name));
    }
  }
}
