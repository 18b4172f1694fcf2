import {
  type ApiObject,
  apiVersionOf,
  fromStatus,
  isExpired,
  keyOf,
  type ObjectList,
  type ResourceType,
} from '@orrery/api/objects';
import type { Random } from '@orrery/runtime';
import type { ApiWatcher, WatchEvent } from '../api/api-watcher.ts';
import { kindFactsOf } from '../api/kind-facts.ts';
import { listAll } from '../api/pager.ts';
import { type ChangeFeed, type ChangeSelection, FeedExpiredError, type ObjectChange } from './change-feed.ts';

/** A range, so that not all clients come back at once. */
const defaultWatchSeconds = { min: 300, max: 600 };

/** List and watch of any Kubernetes API server. */
export class WatchFeed<T extends ApiObject> implements ChangeFeed<T> {
  constructor(
    private readonly type: ResourceType<T>,
    private readonly selection: ChangeSelection,
    private readonly api: ApiWatcher,
    private readonly random: Random,
  ) {}

  list(signal: AbortSignal): Promise<ObjectList<T>> {
    const listing = listAll(this.api, this.type, this.parameters, signal);
    if (!this.selection.metadataOnly) return listing;
    return listing.then((list) => ({ ...list, items: list.items.map((item) => this.withOwnKind(item)) }));
  }

  async *follow(resourceVersion: string, signal: AbortSignal): AsyncIterable<ObjectChange<T>> {
    const { min, max } = this.api.watchSeconds ?? defaultWatchSeconds;
    const timeoutSeconds = Math.round(min + (max - min) * this.random.next());
    const options = { ...this.parameters, resourceVersion, timeoutSeconds, signal };
    try {
      const events = await this.api.watch(this.type, options);
      yield { kind: 'bookmark', resourceVersion };
      for await (const event of events) yield this.changeOf(event);
    } catch (error) {
      if (signal.aborted) return;
      throw isExpired(error) ? new FeedExpiredError(resourceVersion, { cause: error }) : error;
    }
  }

  private get parameters() {
    const { namespace, fieldSelector, labelSelector, metadataOnly } = this.selection;
    return { namespace, fieldSelector, ...(labelSelector && { labelSelector }), ...(metadataOnly && { metadataOnly }) };
  }

  /** The server sends them as `PartialObjectMetadata`. */
  private withOwnKind({ kind, metadata }: T): T {
    return { apiVersion: apiVersionOf(this.type), kind: kindFactsOf(this.type)?.kind ?? kind, metadata } as T;
  }

  private changeOf(event: WatchEvent<T>): ObjectChange<T> {
    if (event.type === 'ERROR') throw fromStatus(event.object);
    const { object } = event;
    const resourceVersion = object.metadata.resourceVersion ?? '';
    switch (event.type) {
      case 'BOOKMARK':
        return { kind: 'bookmark', resourceVersion };
      case 'DELETED':
        return { kind: 'gone', key: keyOf(object), resourceVersion };
      default:
        return {
          kind: 'present',
          object: this.selection.metadataOnly ? this.withOwnKind(object) : object,
          resourceVersion,
        };
    }
  }
}
