import { isDeepStrictEqual } from 'node:util';
import type { KubernetesVersion, Versioned } from '../../libs/api/src/version/versioned-fact.ts';
import type { FieldFact } from './field-facts.ts';
import { fieldGates } from './field-gates.ts';
import type { TypeFact } from './type-facts.ts';

/** Oldest first. */
export type ByVersion<T> = ReadonlyMap<KubernetesVersion, T>;

/** One fact per name, with `since` and `until` where it lacks the first or last of the given versions. Sorted by name. */
export function mergeReleases<T extends object>(
  releases: ByVersion<ReadonlyMap<string, T>>,
  merge: (history: ByVersion<T>, name: string) => Versioned<T> = withChanges,
): Map<string, Versioned<T>> {
  const versions = [...releases.keys()];
  const names = new Set([...releases.values()].flatMap((facts) => [...facts.keys()]));
  const merged = [...names].sort().map((name): [string, Versioned<T>] => {
    const history = mapped(releases, (facts) => facts.get(name));
    const [first, last] = [versions.findIndex((v) => history.has(v)), versions.findLastIndex((v) => history.has(v))];
    if (last - first + 1 !== history.size) throw new Error(`${name} is missing between two releases that have it`);
    const range = {
      ...(first > 0 && { since: versions[first] }),
      ...(last < versions.length - 1 && { until: versions[last] }),
    };
    return [name, { ...range, ...merge(history, name) }];
  });
  return new Map(merged);
}

/** A type's fields have ranges of their own, within that of the type. */
export function mergeType(history: ByVersion<TypeFact>, typeName: string): Versioned<TypeFact> {
  const head = withChanges(mapped(history, ({ fields: _, ...rest }) => rest));
  const fields = mergeReleases(
    mapped(history, (type) => new Map(Object.entries(type.fields ?? {}))),
    (field, name) => mergeField(field, `${typeName.split('.').at(-1)}.${name}`),
  );
  return { ...head, ...(fields.size > 0 && { fields: Object.fromEntries(fields) }) };
}

/** Upstream adds gate markers late and removes them early, so a field has its last one in all versions. */
function mergeField(history: ByVersion<FieldFact>, id: string): Versioned<FieldFact> {
  const gate = fieldGates[id] ?? [...history.values()].findLast((field) => field.gate)?.gate;
  return { ...withChanges(mapped(history, ({ gate: _, ...rest }) => rest)), ...(gate && { gate }) };
}

function withChanges<T extends object>(history: ByVersion<T>): Versioned<T> {
  const [first] = history.values();
  const changes: Record<string, object> = {};
  let before = first as Record<string, unknown>;
  for (const [version, after] of history as ByVersion<Record<string, unknown>>) {
    const changed = Object.keys({ ...before, ...after }).filter((key) => !isDeepStrictEqual(before[key], after[key]));
    if (changed.length > 0) changes[version] = Object.fromEntries(changed.map((key) => [key, after[key] ?? null]));
    before = after;
  }
  return { ...(first as T), ...(Object.keys(changes).length > 0 && { changes }) };
}

/** Without the versions for which `map` gives nothing. */
export function mapped<T, U>(
  from: ByVersion<T>,
  map: (value: T, version: KubernetesVersion) => U | undefined,
): ByVersion<U> {
  const to = new Map<KubernetesVersion, U>();
  for (const [version, value] of from) {
    const result = map(value, version);
    if (result !== undefined) to.set(version, result);
  }
  return to;
}
