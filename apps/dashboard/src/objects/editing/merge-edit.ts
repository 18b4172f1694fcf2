import { isDeepStrictEqual } from 'node:util';
import { type FieldType, isRecord, TypeSchemas } from '@orrery/api/objects';
import { own } from './edit-patch.ts';

/** A field that the user and somebody else have changed to different values. `undefined` is a removed one. */
export interface EditConflict {
  readonly field: string;
  readonly mine: unknown;
  readonly theirs: unknown;
}

/** Of one field: as the editor was opened, as the user has left it, and as it is stored now. */
type Versions<T = unknown> = readonly [original: T, edited: T, current: T];

/** The stored object with the user's changes. Lists merge by their keys where the built-in type has them, as in `kubectl edit`. */
export function mergeEdit(versions: Versions<object>, typeName: string | undefined) {
  const conflicts: EditConflict[] = [];
  const types = TypeSchemas.builtIn();

  function merge(all: Versions, path: string, type?: FieldType, mergeKey?: string): unknown {
    const [original, edited, current] = all;
    if (isDeepStrictEqual(original, edited) || isDeepStrictEqual(edited, current)) return current;
    if (isDeepStrictEqual(original, current)) return edited;
    if (isRecord(edited) && isRecord(current)) return mergeFields([Object(original), edited, current], path, type);
    if (mergeKey !== undefined && type?.kind === 'list') {
      const [was, wanted, is] = all.map((list) => itemsByKey(list ?? [], mergeKey));
      if (was && wanted && is) return mergeItems([was, wanted, is], path, type.items);
    }
    conflicts.push({ field: path, mine: edited, theirs: current });
    return edited;
  }

  function mergeFields([original, edited, current]: Versions<Record<string, unknown>>, path: string, type?: FieldType) {
    const fields = type?.kind === 'object' ? types.get(type.typeName).fields : undefined;
    const entries = Object.keys({ ...current, ...edited, ...original }).map((name) => {
      const field = fields?.get(name);
      const values: Versions = [own(original, name), own(edited, name), own(current, name)];
      return [name, merge(values, path ? `${path}.${name}` : name, field?.type, field?.mergeKey)] as const;
    });
    return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  }

  /** The user's order counts, and what others have added follows. */
  function mergeItems([original, edited, current]: Versions<Map<unknown, unknown>>, path: string, type: FieldType) {
    return [...new Set([...edited.keys(), ...current.keys()])]
      .map((key) => merge([original.get(key), edited.get(key), current.get(key)], `${path}[${key}]`, type))
      .filter((item) => item !== undefined);
  }

  const merged = merge(versions, '', typeName === undefined ? undefined : types.typeOf(typeName));
  return { merged: merged as Record<string, unknown>, conflicts };
}

/** `undefined` unless each item has a key of its own: a container may have one port for TCP and for UDP. */
function itemsByKey(list: unknown, key: string): Map<unknown, unknown> | undefined {
  if (!Array.isArray(list)) return undefined;
  const items = new Map(list.map((item) => [item?.[key], item]));
  return items.size === list.length && !items.has(undefined) ? items : undefined;
}
