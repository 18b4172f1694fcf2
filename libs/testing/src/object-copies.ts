import { type ApiObject, copyJson } from '@orrery/api/objects';
import type { Informer } from '@orrery/client';

/** A test's own copies of the cluster's frozen objects. Each version is copied once, when it is first read. */
export class ObjectCopies {
  private readonly copies = new WeakMap<ApiObject, ApiObject>();

  of<T extends ApiObject>(shared: T): T {
    return this.copies.getOrInsertComputed(shared, () => copyJson(shared)) as T;
  }

  ofAll<T extends ApiObject>(shared: readonly T[]): T[] {
    return shared.map((object) => this.of(object));
  }

  /** A view, because a second informer could lag behind a wait that has just returned. */
  viewOf<T extends ApiObject>(informer: Informer<T>): Informer<T> {
    const { type, lister } = informer;
    const copy = (object: T | undefined) => object && this.of(object);
    return {
      type,
      lister: {
        get: (key) => copy(lister.get(key)),
        list: (namespace) => this.ofAll(lister.list(namespace)),
        byIndex: (index, value) => this.ofAll(lister.byIndex(index, value)),
        ownedBy: (owner) => this.ofAll(lister.ownedBy(owner)),
      },
      onChange: (handler) =>
        informer.onChange(({ previous, current }) => handler({ previous: copy(previous), current: copy(current) })),
      synced: () => informer.synced(),
      caughtUp: (resourceVersion, signal) => informer.caughtUp(resourceVersion, signal),
      get problem() {
        return informer.problem;
      },
    };
  }
}
