import { isDeepStrictEqual } from 'node:util';
import { isRecord } from '@orrery/api/objects';

type Fields = Readonly<Record<string, unknown>>;

/** The JSON merge patch from one to the other. What the user did not touch is not in it, masked values included. */
export function editPatch(original: Fields, edited: Fields): Fields {
  const changes = Object.keys({ ...original, ...edited }).flatMap((key): [string, unknown][] => {
    const [was, is] = [own(original, key), own(edited, key)];
    if (isDeepStrictEqual(was, is)) return [];
    return [[key, isRecord(was) && isRecord(is) ? editPatch(was, is) : (is ?? null)]];
  });
  return Object.fromEntries(changes);
}

/** The fields of the patch that somebody else has changed to something else since `original`. */
export function conflictingFields(patch: Fields, original: Fields, current: Fields, prefix = ''): string[] {
  return Object.entries(patch).flatMap(([key, wanted]) => {
    const [was, is] = [own(original, key), own(current, key)];
    if (isDeepStrictEqual(was, is) || isDeepStrictEqual(wanted, is ?? null)) return [];
    if (isRecord(wanted) && isRecord(is))
      return conflictingFields(wanted, isRecord(was) ? was : {}, is, `${prefix}${key}.`);
    return prefix + key;
  });
}

function own(fields: Fields, key: string): unknown {
  return Object.hasOwn(fields, key) ? fields[key] : undefined;
}
