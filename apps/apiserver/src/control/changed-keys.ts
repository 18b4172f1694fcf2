import { BoundedMap } from '@orrery/runtime';
import type { ObjectCache } from '../cache/object-cache.ts';
import { HistoryExpiredError } from '../cache/resource-cache.ts';

/** Reads whose revision is remembered; the oldest goes first. */
const readsMax = 256;

/** Finds in the watch cache's history which objects were written or deleted since an earlier read. */
export class ChangedKeys {
  /** The cache's `fillCount` at each read: storage that is restored from a backup uses revisions again. */
  private readonly reads = new BoundedMap<number, number>(readsMax);

  constructor(private readonly cache: ObjectCache) {}

  get objectCount(): number {
    return this.cache.parts().reduce((sum, { part }) => sum + part.size, 0);
  }

  noteRead(revision: number): void {
    this.reads.set(revision, this.cache.fillCount);
  }

  /** Up to the cache's revision; `undefined` where that is not known. */
  since(revision: number): string[] | undefined {
    if (this.reads.get(revision) !== this.cache.fillCount) return undefined;
    try {
      return this.cache.parts().flatMap(({ part }) => part.eventsAfter(revision).map(({ current }) => current.key));
    } catch (error) {
      if (error instanceof HistoryExpiredError) return undefined;
      throw error;
    }
  }
}
