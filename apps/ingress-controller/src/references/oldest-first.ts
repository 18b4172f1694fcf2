import { type ApiObject, keyOf, keyText } from '@orrery/api/objects';

/** The order in which objects win conflicts: by age, then by namespace and name. */
export function oldestFirst<T extends ApiObject>(objects: readonly T[]): T[] {
  return objects
    .map((object) => ({ object, rank: `${object.metadata.creationTimestamp} ${keyText(keyOf(object))}` }))
    .sort((a, b) => (a.rank < b.rank ? -1 : 1))
    .map(({ object }) => object);
}
