import {
  type ApiObject,
  Namespace,
  notFound,
  type ResourceInfo,
  type ResourceTable,
  type ResourceType,
} from '@orrery/api';
import { andThen, awaited, type Eventually, runTask, type Task } from '@orrery/runtime';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { ObjectLookup } from '../registry/object-lookup.ts';

/** What plugins read of the cluster. Objects are shared: never change one, copy it first. */
export class AdmissionReader {
  /** The rows of the types that were asked for: plugins ask for the same few with each request. */
  private readonly rows = new Map<ResourceType<ApiObject>, ResourceInfo>();

  constructor(
    private readonly table: ResourceTable,
    private readonly lookup: ObjectLookup,
    private readonly cache: ObjectCache,
  ) {}

  /** Looks into storage where the cache has no such object. `namespace` is `''` for cluster-scoped objects. */
  find<T extends ApiObject>(type: ResourceType<T>, namespace: string, name: string): Eventually<T | undefined> {
    const found = runTask(this.lookup.find(this.rowOf(type), namespace, name));
    return andThen(found, (cached) => cached?.object as T | undefined);
  }

  /** What the cache has now, which may be a moment old. */
  cached<T extends ApiObject>(type: ResourceType<T>, namespace: string, name: string): T | undefined {
    return this.lookup.cached(this.rowOf(type), namespace, name)?.object as T | undefined;
  }

  /** The namespace of a request. Throws 404 where it does not exist. */
  *namespace(name: string): Task<Namespace> {
    const namespace = yield* awaited(this.find(Namespace, '', name));
    if (namespace === undefined) throw notFound(Namespace, name);
    return namespace;
  }

  /** All objects of a kind that the cache has now, of one namespace where one is given. */
  list<T extends ApiObject>(type: ResourceType<T>, namespace?: string): T[] {
    return this.cache.list(this.rowOf(type), namespace);
  }

  rowOf(type: ResourceType<ApiObject>): ResourceInfo {
    return this.rows.getOrInsertComputed(type, () => this.table.mustFind(type));
  }
}
