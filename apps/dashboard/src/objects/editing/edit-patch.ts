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

export function own(fields: Fields, key: string): unknown {
  return Object.hasOwn(fields, key) ? fields[key] : undefined;
}
