import { type ApiObject, isConflict, type LookupKey, type ResourceType } from '@orrery/api/objects';
import type { ApiClient, WriteOptions } from './api-client.ts';

/** Older than any object. API servers compare it with an existing object's, and ignore it when an apply creates one. */
const beforeAll = '1';

/**
 * Creates an object by server-side apply, and returns `undefined` if it exists. Unlike `create`, that leaves its fields to later applies, and RBAC can
 * limit it to one name.
 */
export async function createByApply<T extends ApiObject>(
  api: ApiClient,
  type: ResourceType<T>,
  key: LookupKey,
  object: object,
  options?: WriteOptions,
): Promise<T | undefined> {
  const body = { ...object, metadata: { ...(object as Partial<ApiObject>).metadata, resourceVersion: beforeAll } };
  try {
    return await api.patch(type, key, { type: 'apply', body, force: true }, options);
  } catch (error) {
    if (isConflict(error)) return undefined;
    throw error;
  }
}
