import type { ApiObject, ResourceType, Status } from '@orrery/api/objects';
import type { ApiClient } from './api-client.ts';

/** One line of a watch. */
export type WatchEvent<T extends ApiObject> =
  | { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK'; readonly object: T }
  | { readonly type: 'ERROR'; readonly object: Status };

export interface WatchOptions {
  readonly namespace?: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
  /** What happened behind it is told. */
  readonly resourceVersion: string;
  /** After so long the server ends the watch. Default: when the server likes. */
  readonly timeoutSeconds?: number;
  readonly signal: AbortSignal;
}

/** An API client that can watch. Over the bus everybody follows the registry log, and watches only what the log does not tell in plain text. */
export interface ApiWatcher extends ApiClient {
  /**
   * Resolves when the server watches; the events come until it ends that. Rejects with `ApiError`; both throw `ApiUnreachableError` where the connection
   * breaks.
   */
  watch<T extends ApiObject>(type: ResourceType<T>, options: WatchOptions): Promise<AsyncIterable<WatchEvent<T>>>;
}
