import { type ApiObject, isNotFound, type ObjectList } from '@orrery/api/objects';
import type { Milliseconds, Timers } from '@orrery/runtime';
import type { ChangeFeed, ObjectChange } from './change-feed.ts';

/** An upgrade of the API servers can add the resource. */
const retryInterval: Milliseconds = 60_000;
const unserved = '0';

/** A resource that has no objects for as long as it is not served. */
export class OptionalFeed<T extends ApiObject> implements ChangeFeed<T> {
  constructor(
    private readonly feed: ChangeFeed<T>,
    private readonly timers: Timers,
  ) {}

  get receivedRevision(): number | undefined {
    return this.feed.receivedRevision;
  }

  async list(signal: AbortSignal): Promise<ObjectList<T>> {
    try {
      return await this.feed.list(signal);
    } catch (error) {
      if (!isNotFound(error)) throw error;
      return { apiVersion: 'v1', kind: 'List', metadata: { resourceVersion: unserved }, items: [] };
    }
  }

  follow(resourceVersion: string, signal: AbortSignal): AsyncIterable<ObjectChange<T>> {
    return resourceVersion === unserved ? this.listLater(signal) : this.feed.follow(resourceVersion, signal);
  }

  private async *listLater(signal: AbortSignal): AsyncIterable<ObjectChange<T>> {
    await this.timers.sleep(retryInterval, signal, { period: retryInterval });
    const { items, metadata } = await this.list(signal);
    for (const object of items) yield { kind: 'present', object, resourceVersion: unserved };
    yield { kind: 'bookmark', resourceVersion: metadata.resourceVersion ?? unserved };
  }
}
