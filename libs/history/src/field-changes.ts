import { isDeepStrictEqual } from 'node:util';
import { type ApiObject, isRecord } from '@orrery/api/objects';
import { HistoryError, type ObjectRef } from './history.ts';
import { maskSecrets } from './mask-secrets.ts';

/** `before` is absent for a field that was added, `after` for one that was removed. */
export interface FieldChange {
  /** `spec.containers[web].image`, `metadata.labels["app.kubernetes.io/name"]`. */
  readonly path: string;
  /** Absent for an added field. */
  readonly before?: unknown;
  /** Absent for a removed field. */
  readonly after?: unknown;
}

/** A key of a map, or of a list item its index, `name` or `type`. */
export type FieldPath = readonly string[];

/** They change with every write. */
const bookkeeping = new Set(['metadata.resourceVersion', 'metadata.managedFields']);
const itemKeys = ['name', 'type'];
const plainKey = /^[\w$-]+$/;
const step = /\.?([^.[\]"]+)|\.?\[("(?:[^"\\]|\\.)*")\]|\[([^[\]"]+)\]/y;

/** The fields in which two versions differ. A changed value of a Secret is listed, and masked. */
export function fieldChanges(ref: ObjectRef, before: ApiObject, after: ApiObject): FieldChange[] {
  const [shownBefore, shownAfter] = [maskSecrets(ref, before), maskSecrets(ref, after)];
  return changedPaths(before, after, [], '').map(([steps, path]) => {
    const [was, is] = [valueAt(shownBefore, steps), valueAt(shownAfter, steps)];
    return { path, ...(was !== undefined && { before: was }), ...(is !== undefined && { after: is }) };
  });
}

/** Reads a path as `FieldChange` has it; a leading dot is allowed. Throws `HistoryError`. */
export function parseFieldPath(text: string): FieldPath {
  const steps: string[] = [];
  const invalid = () =>
    new HistoryError('invalid', `${JSON.stringify(text)} is not a field path such as spec.containers[0].image`);
  for (let at = 0; at < text.length || at === 0; at = step.lastIndex) {
    step.lastIndex = at;
    const [, key, quoted, item] = step.exec(text) ?? [];
    try {
      steps.push(key ?? item ?? JSON.parse(quoted ?? ''));
    } catch {
      throw invalid();
    }
  }
  return steps;
}

export function valueAt(root: unknown, path: FieldPath): unknown {
  let value = root;
  for (const key of path) {
    if (Array.isArray(value)) {
      const itemKey = itemKeyOf(value);
      value =
        value.find((item) => itemKey !== undefined && item[itemKey] === key) ??
        (/^\d+$/.test(key) ? value[Number(key)] : undefined);
    } else value = isRecord(value) && Object.hasOwn(value, key) ? value[key] : undefined;
  }
  return value;
}

/** The paths of the object's fields that have this name. */
export function pathsNamed(name: string, value: unknown, path = ''): string[] {
  return (childrenOf(value, value) ?? []).flatMap(([key, text]) => {
    const below = path === '' ? text.replace(/^\./, '') : path + text;
    return key === name ? [below] : pathsNamed(name, valueAt(value, [key]), below);
  });
}

function changedPaths(before: unknown, after: unknown, steps: FieldPath, path: string): [FieldPath, string][] {
  if (bookkeeping.has(path) || isDeepStrictEqual(before, after)) return [];
  const children = childrenOf(before, after);
  const found = (children ?? []).flatMap(([key, text]) => {
    const below = path === '' ? text.replace(/^\./, '') : path + text;
    return changedPaths(valueAt(before, [key]), valueAt(after, [key]), [...steps, key], below);
  });
  // A list whose items only moved has changed as a whole.
  return children && (found.length > 0 || !Array.isArray(after)) ? found : [[steps, path]];
}

/** Each key with its part of a path; `undefined` for values that are compared as a whole. */
function childrenOf(before: unknown, after: unknown): [key: string, text: string][] | undefined {
  if (isRecord(before) && isRecord(after)) {
    return Object.keys({ ...before, ...after }).map((key) => [
      key,
      plainKey.test(key) ? `.${key}` : `[${JSON.stringify(key)}]`,
    ]);
  }
  if (!Array.isArray(before) || !Array.isArray(after)) return undefined;
  const itemKey = itemKeyOf(after);
  if (itemKey === undefined || itemKey !== itemKeyOf(before) || before.length + after.length > comparedItemsMax)
    return undefined;
  const names = new Set<string>([...before, ...after].map((item) => item[itemKey]));
  return [...names].map((name) => [name, /^[^[\]"]+$/.test(name) ? `[${name}]` : `[${JSON.stringify(name)}]`]);
}

/** Finding an item takes a pass over its list. */
const comparedItemsMax = 400;

/** The field that tells the items apart, if there is one. */
function itemKeyOf(items: readonly unknown[]): string | undefined {
  return itemKeys.find((key) => {
    const names = items.map((item) => (isRecord(item) ? item[key] : undefined));
    return names.every((name) => typeof name === 'string') && new Set(names).size === items.length;
  });
}
