import type { ApiObject, ObjectKey, OwnerReference, ResourceType } from '@orrery/api/objects';
import type { Listener } from '../routing/route.ts';

/** Listeners that share an address: those of all Ingresses, or of one Gateway. A Service of the type LoadBalancer leads to them. */
export interface Entrance {
  /** The Service's. */
  readonly key: ObjectKey;
  readonly owner?: OwnerReference;
  /** Left out: the cloud chooses. */
  readonly address?: string;
  readonly listeners: readonly Listener[];
}

/** What objects of one kind ask for. */
export interface Plan {
  readonly entrances: readonly Entrance[];
  /** Objects with the status that they should have. */
  readonly statuses: readonly {
    readonly type: ResourceType<ApiObject>;
    readonly object: ApiObject & { readonly status?: object };
    readonly status: object;
  }[];
  readonly warnings: readonly Warning[];
}

export interface Warning {
  readonly object: ApiObject;
  readonly reason: string;
  readonly message: string;
}
