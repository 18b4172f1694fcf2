import { type ApiObject, deepEqual, isRecord } from '@orrery/api/objects';

/**
 * Whether a controller's objects have all come back with all their fields, whatever the values. Those that were not deleted may have changed only if a
 * deleted one has a new value, from which theirs may be derived.
 */
export function areRegenerated(before: readonly ApiObject[], after: readonly ApiObject[]): boolean {
  const [shapesBefore, shapesAfter] = [Map.groupBy(before, shapeOf), Map.groupBy(after, shapeOf)];
  if ([...shapesBefore].some(([shape, { length }]) => (shapesAfter.get(shape)?.length ?? 0) < length)) return false;
  const changed = before.filter((old) => !after.some((object) => hasSameContent(old, object)));
  const uids = new Set(after.map(({ metadata }) => metadata.uid));
  return changed.length === 0 || changed.some(({ metadata }) => !uids.has(metadata.uid));
}

/** Whether an object came back changed, and then the same way again: that is a wrong value, not a generated one. */
export function hasConstantChange(
  first: readonly ApiObject[],
  second: readonly ApiObject[],
  third: readonly ApiObject[],
): boolean {
  return second.some(
    (object) =>
      !first.some((old) => hasSameContent(old, object)) &&
      third.some((next) => next.metadata.uid !== object.metadata.uid && hasSameContent(next, object)),
  );
}

function hasSameContent(a: ApiObject, b: ApiObject): boolean {
  return deepEqual(contentOf(a), contentOf(b));
}

function contentOf({ metadata, status: _, ...content }: ApiObject & { readonly status?: unknown }): object {
  return { ...content, namespace: metadata.namespace, name: metadata.name };
}

function shapeOf(object: ApiObject): string {
  return pathsOf(contentOf(object), object.kind).sort().join();
}

function pathsOf(value: unknown, path: string): string[] {
  if (!isRecord(value) && !Array.isArray(value)) return [path];
  return Object.entries(value).flatMap(([name, field]) => pathsOf(field, `${path}.${name}`));
}
