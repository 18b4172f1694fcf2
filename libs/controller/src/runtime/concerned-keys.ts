import { type ApiObject, keyText, type ObjectKey, parseApiVersion, type ResourceType } from '@orrery/api/objects';
import { controllerOf, kindFactsOf } from '@orrery/client';
import type { Change } from '../problems/write-circles.ts';

const noKeys: readonly ObjectKey[] = [];

/**
 * The keys that a change concerns, by their text; `undefined` if there are none. Each comes once: a worker that waits takes the first at once, and would
 * look at the second after it for nothing.
 */
export function concernedKeys(
  { previous, current }: Change,
  keys: (object: ApiObject) => readonly ObjectKey[],
): Map<string, ObjectKey> | undefined {
  const before = previous === undefined ? noKeys : keys(previous);
  const after = current === undefined ? noKeys : keys(current);
  if (before.length === 0 && after.length === 0) return undefined;
  const concerned = new Map<string, ObjectKey>();
  for (const key of before) concerned.set(keyText(key), key);
  for (const key of after) concerned.set(keyText(key), key);
  return concerned;
}

/** The owner of `object`, where it is one of `resource`. */
export function ownerKeys(object: ApiObject, resource: ResourceType<ApiObject> | undefined): ObjectKey[] {
  const owner = controllerOf(object);
  if (owner === undefined || resource === undefined) return [];
  if (parseApiVersion(owner.apiVersion)?.group !== resource.group) return [];
  const info = kindFactsOf(resource);
  if (info !== undefined && info.kind !== owner.kind) return [];
  const namespace = info?.namespaced === false ? '' : (object.metadata.namespace ?? '');
  return [{ namespace, name: owner.name }];
}
