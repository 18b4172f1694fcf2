import type { ApiObject, Draft, ResourceType } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';

/** The objects of one kind in one namespace, by name. `ApiClient` takes the kind for all else. */
export interface KindClient<T extends ApiObject, Spec> {
  /** Creates an object with this spec. */
  create(name: string, spec: Spec): Promise<T>;
  /** `undefined` where it does not exist. */
  get(name: string): Promise<T | undefined>;
  /** All objects in the client's namespace. */
  list(): Promise<T[]>;
  /** Merges `spec` into the stored one; `null` removes a field. */
  patch(name: string, spec: { [Name in keyof Spec]?: Spec[Name] | null }): Promise<T>;
  /** Requests the deletion; finalizers may delay it. */
  delete(name: string): Promise<void>;
}

export function kindClient<T extends ApiObject, Spec>(
  type: ResourceType<T>,
  api: ApiClient,
  namespace: string,
): KindClient<T, Spec> {
  return {
    create: (name, spec) => api.create(type, { metadata: { namespace, name }, spec } as unknown as Draft<T>),
    get: (name) => api.get(type, { namespace, name }),
    list: async () => (await api.list(type, { namespace })).items,
    patch: (name, spec) => api.patch(type, { namespace, name }, { type: 'merge', body: { spec } }),
    delete: (name) => api.delete(type, { namespace, name }),
  };
}
