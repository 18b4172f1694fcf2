import type { ApiObject, ResourceType } from '@orrery/api/objects';
import type { ClusterObjects, ObjectChange } from './cluster-simulation.ts';

/** The objects that the registry log has shown so far. */
export class StoredObjects implements ClusterObjects {
  readonly byUid = new Map<string, ApiObject>();
  private readonly resources = new Map<string, Map<string, ApiObject>>();

  list<T extends ApiObject>(type: ResourceType<T>, namespace?: string): T[] {
    const all = [...this.of(type).values()] as T[];
    return namespace === undefined ? all : all.filter(({ metadata }) => metadata.namespace === namespace);
  }

  get<T extends ApiObject>(type: ResourceType<T>, key: { namespace?: string; name: string }): T | undefined {
    return this.of(type).get(idOf(key)) as T | undefined;
  }

  ownedBy<T extends ApiObject>(type: ResourceType<T>, owner: ApiObject): T[] {
    return this.list(type).filter(({ metadata }) =>
      metadata.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid),
    );
  }

  apply(entry: Omit<ObjectChange, 'previous'>): ObjectChange {
    const { object } = entry;
    const objects = this.of(entry);
    const id = idOf(object.metadata);
    const previous = objects.get(id);
    if (previous) this.byUid.delete(previous.metadata.uid);
    if (entry.type === 'DELETED') objects.delete(id);
    else {
      objects.set(id, object);
      this.byUid.set(object.metadata.uid, object);
    }
    return { ...entry, previous };
  }

  private of({ group, resource }: { group: string; resource: string }): Map<string, ApiObject> {
    const id = `${resource}.${group}`;
    return this.resources.getOrInsertComputed(id, () => new Map());
  }
}

function idOf({ namespace = '', name }: { namespace?: string; name: string }): string {
  return `${namespace}/${name}`;
}

export function changeOf<T extends ApiObject>(
  type: ResourceType<T>,
  change: ObjectChange,
): ObjectChange<T> | undefined {
  return change.resource === type.resource && change.group === type.group ? (change as ObjectChange<T>) : undefined;
}

export function nameOf({ kind, metadata }: ApiObject): string {
  return `${kind} ${metadata.name}`;
}
