import type { ApiObject, ResourceType } from '@orrery/api/objects';
import { controllerOf, type Informers, type Lister } from '@orrery/client';

const freeIndex = 'namespace of objects without controller';

/** Finds what an owner may have a claim on without looking at all other owners' objects. Make it before the informers start. */
export class ClaimableObjects<T extends ApiObject> {
  private readonly objects: Lister<T>;

  constructor(informers: Informers, type: ResourceType<T>) {
    this.objects = informers.for(type, { indexes: { [freeIndex]: namespaceOfFree } }).lister;
  }

  /** The owner's own objects, and those of its namespace that nobody controls. */
  around(owner: ApiObject): T[] {
    return [...this.objects.ownedBy(owner), ...this.freeAround(owner)];
  }

  /** The objects of the owner's namespace that nobody controls. */
  freeAround(owner: ApiObject): T[] {
    return this.objects.byIndex(freeIndex, owner.metadata.namespace ?? '');
  }
}

function namespaceOfFree(object: ApiObject): string[] {
  return controllerOf(object) === undefined ? [object.metadata.namespace ?? ''] : [];
}
