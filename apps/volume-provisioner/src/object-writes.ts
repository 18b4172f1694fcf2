import { type ApiObject, keyOf, type ResourceType } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';

/** Merges into an object; refused with `Conflict` where the object has changed since it was read. A change with `status` goes to that subresource. */
export function change<T extends ApiObject>(
  api: ApiClient,
  type: ResourceType<T>,
  object: T,
  fields: { metadata?: object; spec?: object; status?: object },
): Promise<T> {
  const body = { ...fields, metadata: { ...fields.metadata, resourceVersion: object.metadata.resourceVersion } };
  return api.patch(type, keyOf(object), { type: 'merge', body }, fields.status && { subresource: 'status' });
}

export async function setFinalizer<T extends ApiObject>(
  api: ApiClient,
  type: ResourceType<T>,
  object: T,
  finalizer: string,
  isWanted: boolean,
): Promise<T> {
  const { finalizers = [] } = object.metadata;
  if (finalizers.includes(finalizer) === isWanted) return object;
  return change(api, type, object, {
    metadata: { finalizers: isWanted ? [...finalizers, finalizer] : finalizers.filter((one) => one !== finalizer) },
  });
}
