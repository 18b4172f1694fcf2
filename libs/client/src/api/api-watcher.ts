import type { ApiObject, ResourceType, Status } from '@orrery/api/objects';
import type { ApiClient } from './api-client.ts';

/** One line of a watch. */
export type WatchEvent<T extends ApiObject> =
  | {
      /** What happened. */
      readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK';
      /** The object's state, or a Status for an error. */
      readonly object: T;
    }
  | { readonly type: 'ERROR'; readonly object: Status };

/** Which changes a watch gets. */
export interface WatchOptions {
  /** Only objects in this namespace. Default: all. */
  readonly namespace?: string;
  /** As for kubectl: `app=web,tier!=db`. */
  readonly labelSelector?: string;
  /** As for kubectl: `spec.nodeName=node-1`. */
  readonly fieldSelector?: string;
  /** Only `metadata` of each object. */
  readonly metadataOnly?: boolean;
  /** What happened behind it is told. */
  readonly resourceVersion: string;
  /** After so long the server ends the watch. Default: when the server likes. */
  readonly timeoutSeconds?: number;
  /** Aborting it ends the watch. */
  readonly signal: AbortSignal;
}

/** An API client that can watch. Over the bus everybody follows the registry log, and watches only what the log does not tell in plain text. */
export interface ApiWatcher extends ApiClient {
  /** The range of `timeoutSeconds` that informers ask for. Default: five to ten minutes. */
  readonly watchSeconds?: { readonly min: number; readonly max: number } | undefined;
  /**
   * Resolves when the server watches; the events come until it ends that. Rejects with `ApiError`; both throw `ApiUnreachableError` where the connection
   * breaks.
   */
  watch<T extends ApiObject>(type: ResourceType<T>, options: WatchOptions): Promise<AsyncIterable<WatchEvent<T>>>;
}
