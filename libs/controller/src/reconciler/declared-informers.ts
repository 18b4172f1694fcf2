import type { ApiObject, ResourceType } from '@orrery/api/objects';
import { type Informers, resourceName, selectionOf } from '@orrery/client';
import { DeclarationError } from './declaration-error.ts';
import { followedTypes, type ReconcilerSettings } from './reconciler.ts';

/** Informers in which a plain kind means the one that the reconciler has selected, so that nothing caches all its objects by accident. */
export function declaredInformers(informers: Informers, settings: ReconcilerSettings): Informers {
  const types = followedTypes(settings);
  if (types.every((type) => selectionOf(type) === undefined)) return informers;
  return {
    for: (type, options) => informers.for(declaredType(types, type), options),
    start: () => informers.start(),
    stop: () => informers.stop(),
    get problem() {
      return informers.problem;
    },
  };
}

export function isSameResource(one: ResourceType<ApiObject>, other: ResourceType<ApiObject>): boolean {
  return one.resource === other.resource && one.group === other.group && one.version === other.version;
}

function declaredType<T extends ApiObject>(
  types: readonly ResourceType<ApiObject>[],
  type: ResourceType<T>,
): ResourceType<T> {
  if (selectionOf(type) !== undefined) return type;
  const declared = types.filter((one) => isSameResource(one, type));
  if (declared.length === 0 || declared.some((one) => selectionOf(one) === undefined)) return type;
  const whole = declared.find((one) => !selectionOf(one)?.metadataOnly);
  if (whole !== undefined) return whole as ResourceType<T>;
  throw new DeclarationError(
    `only the metadata of ${resourceName(type)} is cached: pass the result of select() to read that, or get the object with "api"`,
  );
}
