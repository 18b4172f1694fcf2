import { type ApiObject, apiVersionOf, type Draft, type ResourceType } from '@orrery/api/objects';
import { kindFactsOf } from '@orrery/client';

/** An object that installs a part of an operator, with the resource that it is sent to. */
export interface Manifest {
  /** The resource to create it in. */
  readonly type: ResourceType<ApiObject>;
  /** The object to apply. */
  readonly object: Draft<ApiObject>;
}

export function manifest<T extends ApiObject>(type: ResourceType<T>, draft: Draft<T>): Manifest {
  return { type, object: { apiVersion: apiVersionOf(type), kind: kindFactsOf(type)?.kind, ...draft } };
}
