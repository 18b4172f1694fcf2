import { copyJson } from './copy-json.ts';
import { isRecord } from './json-object.ts';

const emptyFields = new WeakMap<object, Record<string, object>>();

/** Decoding drops empty lists and maps, which Go tells from absent ones until the object is stored. */
export function noteSentEmpty(decoded: object, name: string, empty: object): void {
  emptyFields.set(decoded, { ...emptyFields.get(decoded), [name]: empty });
}

/** An object of the request with its own empty lists and maps. Copies of the object have lost them. */
export function asSent<T extends object>(decoded: T): T {
  const empty = emptyFields.get(decoded);
  return empty ? { ...empty, ...decoded } : decoded;
}

/** At any depth, unless a default has filled it. */
export function hasSentEmpty(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return (
    Object.keys(emptyFields.get(value) ?? {}).some((name) => !(name in value)) ||
    Object.values(value).some(hasSentEmpty)
  );
}

/** With `[]` for the lists of an object and its spec that were sent empty and are stored as null. The object itself if there is none. */
export function withEmptyLists<T extends object>(decoded: T): T {
  const fields = decoded as Record<string, unknown>;
  const changed: [string, unknown][] = Object.entries(emptyFields.get(decoded) ?? {}).filter(
    ([name]) => fields[name] === null,
  );
  const spec = isRecord(fields.spec) ? withEmptyLists(fields.spec) : fields.spec;
  if (spec !== fields.spec) changed.push(['spec', spec]);
  return changed.length === 0 ? decoded : { ...decoded, ...Object.fromEntries(changed) };
}

/** A deep copy for which `withEmptyLists` still works. */
export function copyAsSent<T extends object>(decoded: T): T {
  const copy = copyJson(decoded);
  for (const partOf of [(object: T) => object, (object: T) => (object as { spec: object }).spec]) {
    const empty = emptyFields.get(partOf(decoded));
    if (empty) emptyFields.set(partOf(copy), empty);
  }
  return copy;
}
