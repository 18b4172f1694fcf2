import { FieldSet } from './field-set.ts';
import { childSchema, deducedMergeSchema, type MergeSchema } from './merge-schema.ts';
import type { PathElement } from './path-element.ts';

/** The set with the declared fields on the way to its paths: who owns `spec.replicas` counts as an owner of `spec`. */
export function withNamedFields(schema: MergeSchema, set: FieldSet): FieldSet {
  const result = new FieldSet();
  for (const element of set.members) result.add(element);
  for (const [element, branch] of set.children) {
    if (isDeclared(schema, element)) result.add(element);
    result.attach(element, withNamedFields(schemaBelow(schema, element), branch));
  }
  return result;
}

/** The set as it would be, had the schema always been this one: what has become atomic is owned as a whole. */
export function reconcileWithSchema(schema: MergeSchema, set: FieldSet): FieldSet {
  if (fitsSchema(schema, set)) return set;
  const result = new FieldSet();
  for (const element of set.members) result.add(element);
  for (const [element, branch] of set.children) {
    const below = schemaBelow(schema, element);
    if (isAtomic(below)) result.add(element);
    else result.attach(element, reconcileWithSchema(below, branch));
  }
  return result;
}

/** True for nearly all sets, since schemas rarely change. */
function fitsSchema(schema: MergeSchema, set: FieldSet): boolean {
  for (const [element, branch] of set.children) {
    const below = schemaBelow(schema, element);
    if (isAtomic(below) || !fitsSchema(below, branch)) return false;
  }
  return true;
}

function isDeclared(schema: MergeSchema, element: PathElement): boolean {
  return schema.kind === 'map' && element.startsWith('f:') && schema.field(element.slice(2)) !== undefined;
}

function isAtomic(schema: MergeSchema): boolean {
  if (schema.kind === 'deduced') return schema.map?.atomic ?? false;
  return (schema.kind === 'map' && schema.atomic) || (schema.kind === 'list' && schema.listType === 'atomic');
}

function schemaBelow(schema: MergeSchema, element: PathElement): MergeSchema {
  if (schema.kind === 'map' && element.startsWith('f:')) return childSchema(schema, element.slice(2));
  if (schema.kind === 'list' && element.startsWith('k:')) return schema.items;
  return deducedMergeSchema;
}
