import { deepEqual } from '../object/deep-equal.ts';
import { isJsonArray, isJsonObject } from '../patch/json-value.ts';
import { isComposite } from '../schema/copy-json.ts';
import { FieldSet } from './field-set.ts';
import { groupItems } from './list-items.ts';
import {
  childSchema,
  type ListMergeSchema,
  type MapMergeSchema,
  type MergeSchema,
  type ResolvedSchema,
  resolveSchema,
} from './merge-schema.ts';
import { fieldElement, type PathElement } from './path-element.ts';

/** What tells a new object from an old one. No path is in two of the sets. */
export interface Comparison {
  readonly added: FieldSet;
  readonly modified: FieldSet;
  readonly removed: FieldSet;
}

/** `undefined` is absence; null is a value that the object has. */
export function compareFields(schema: MergeSchema, old: unknown, value: unknown): Comparison {
  const { depth, ...comparison } = emptyLevel(0);
  compareBelow(schema, old, value, { ...comparison, depth });
  return comparison;
}

export function isSame({ added, modified, removed }: Comparison): boolean {
  return added.isEmpty && modified.isEmpty && removed.isEmpty;
}

/** Applies the same filter to all three sets. */
export function filterComparison(
  { added, modified, removed }: Comparison,
  filter: (set: FieldSet) => FieldSet,
): Comparison {
  return { added: filter(added), modified: filter(modified), removed: filter(removed) };
}

/** The comparison of the parts of one object or list. */
interface Level extends Comparison {
  readonly depth: number;
}

/** Further down, a search for equal parts would walk the same values again for each level above them. */
const shortcutDepthMax = 8;

function emptyLevel(depth: number): Level {
  return { added: new FieldSet(), modified: new FieldSet(), removed: new FieldSet(), depth };
}

/** Compares what stands at one element, and notes it there. Most parts are equal, which is seen much faster than where they differ. */
function compareAt(element: PathElement, schema: MergeSchema, old: unknown, value: unknown, into: Level): void {
  const takesShortcut = into.depth <= shortcutDepthMax;
  if (old === value || (takesShortcut && deepEqual(old, value))) return;
  const isLeaf =
    (!isComposite(old) && !isComposite(value)) ||
    hasNoParts(schema) ||
    comparePartsAt(element, schema, old, value, into);
  if (old === undefined) into.added.add(element);
  else if (value === undefined) into.removed.add(element);
  else if (isLeaf && (takesShortcut || !deepEqual(old, value))) into.modified.add(element);
}

function comparePartsAt(element: PathElement, schema: MergeSchema, old: unknown, value: unknown, into: Level): boolean {
  const below = emptyLevel(into.depth + 1);
  const isLeaf = compareBelow(schema, old, value, below);
  into.added.attach(element, below.added);
  into.modified.attach(element, below.modified);
  into.removed.attach(element, below.removed);
  return isLeaf;
}

/** Most places are such. */
function hasNoParts(schema: MergeSchema): boolean {
  return schema.kind === 'scalar' || (schema.kind === 'map' && schema.atomic);
}

/** True where the place has no parts with owners of their own. */
function compareBelow(schema: MergeSchema, old: unknown, value: unknown, into: Level): boolean {
  const before = resolveSchema(schema, old ?? value);
  const after = resolveSchema(schema, value ?? old);
  if (before.kind === after.kind) return compareParts(after, old, value, into);
  // Free JSON that has changed its form: the old parts are gone and the new ones are new.
  const oldIsLeaf = compareParts(before, old, undefined, into);
  return compareParts(after, undefined, value, into) || oldIsLeaf;
}

function compareParts(schema: ResolvedSchema, old: unknown, value: unknown, into: Level): boolean {
  switch (schema.kind) {
    case 'scalar':
      return true;
    case 'list': {
      const [before, after] = [isJsonArray(old) ? old : [], isJsonArray(value) ? value : []];
      if (schema.listType === 'atomic' || (before.length === 0 && after.length === 0)) return true;
      compareItems(schema, before, after, into);
      return false;
    }
    case 'map': {
      const [before, after] = [isJsonObject(old) ? old : {}, isJsonObject(value) ? value : {}];
      if (schema.atomic) return true;
      return compareKeys(schema, before, after, into) === 0;
    }
    default:
      return schema satisfies never;
  }
}

type Fields = Readonly<Record<string, unknown>>;

/** Returns the number of keys of both. Listing the keys of a large map costs a sort, so each is listed once. */
function compareKeys(schema: MapMergeSchema, old: Fields, value: Fields, into: Level): number {
  const [oldKeys, keys] = [Object.keys(old), Object.keys(value)];
  for (const key of keys) {
    const [before, after] = [ownOf(old, key), value[key]];
    if (before !== after) compareAt(fieldElement(key), childSchema(schema, key), before, after, into);
  }
  for (const key of oldKeys) {
    if (!Object.hasOwn(value, key)) compareAt(fieldElement(key), childSchema(schema, key), old[key], undefined, into);
  }
  return oldKeys.length + keys.length;
}

function ownOf(map: Fields, key: string): unknown {
  return Object.hasOwn(map, key) ? map[key] : undefined;
}

/** Items that nothing tells apart count as one part: changed when any of them is, and marked by their element alone. */
function compareItems(schema: ListMergeSchema, old: readonly unknown[], value: readonly unknown[], into: Level): void {
  const [before, after] = [groupItems(schema, old), groupItems(schema, value)];
  for (const element of new Set([...before.keys(), ...after.keys()])) {
    const [left, right] = [before.get(element) ?? [], after.get(element) ?? []];
    if (left.length <= 1 && right.length <= 1) compareAt(element, schema.items, left[0], right[0], into);
    else if (left.length > 1 && right.length > 1) {
      if (!deepEqual(left, right)) into.modified.add(element);
    } else if (left.length > 1) {
      if (right.length === 1) compareAt(element, schema.items, undefined, right[0], into);
      into.removed.add(element);
    } else {
      if (left.length === 1) compareAt(element, schema.items, left[0], undefined, into);
      into.added.add(element);
    }
  }
}
