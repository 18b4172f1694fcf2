import {
  type ApiObject,
  copyJson,
  fieldsOf,
  keyOf,
  type ObjectList,
  parseFieldSelector,
  ResourceTable,
  type ResourceType,
} from '@orrery/api/objects';
import {
  type Bus,
  type LogEntry,
  LogExpiredError,
  openRegistryLog,
  SlowConsumerError,
  type Subjects,
} from '@orrery/bus';
import { registryv1 } from '@orrery/proto';
import { awaited, forEachOf, type Host, type Producer, streamOf } from '@orrery/runtime';
import type { ApiWatcher } from '../api/api-watcher.ts';
import { inVersionOf } from '../api/portable-types.ts';
import { withSharedResults } from '../api/rest-api-client.ts';
import { type ChangeFeed, type ChangeSelection, FeedExpiredError, type ObjectChange } from './change-feed.ts';
import { type RegistryEvent, readRegistryEvent } from './registry-event.ts';
import { WatchFeed } from './watch-feed.ts';

export interface RegistryFeedContext {
  /** The client that lists and watches. */
  readonly api: ApiWatcher;
  /** A connection to the cluster's bus. */
  readonly bus: Bus;
  /** The cluster's NATS subjects. */
  readonly subjects: Subjects;
  /** The clock, timers and logger to use. */
  readonly host: Host;
  /** For readers that never change an object: they get the frozen ones that the whole process shares. Default: each informer has its own copies. */
  readonly sharesObjects?: boolean | undefined;
}

/**
 * The API's list, and the registry log of an Orrery cluster. Where the log tells something encrypted, an API server tells it in plain text to those who may
 * watch it: then the feed goes on as a watch until that ends, and after it with the log again.
 */
export class RegistryFeed<T extends ApiObject> implements ChangeFeed<T> {
  private readonly selects: (object: T) => boolean;
  private readonly watch: ChangeFeed<T>;
  /** Only an API server makes this selection. */
  private readonly onlyWatches: boolean;
  private readsLog = false;

  constructor(
    private readonly type: ResourceType<T>,
    private readonly selection: ChangeSelection,
    private readonly context: RegistryFeedContext,
  ) {
    this.selects = selectorOf(type, selection);
    this.onlyWatches = Boolean(selection.labelSelector || selection.metadataOnly);
    this.watch = new WatchFeed(type, selection, context.api, context.host.random);
  }

  get receivedRevision(): number | undefined {
    return this.readsLog ? this.context.bus.consumedPosition?.() : undefined;
  }

  list(signal: AbortSignal = new AbortController().signal): Promise<ObjectList<T>> {
    if (this.onlyWatches) return this.watch.list(signal);
    const { namespace, fieldSelector } = this.selection;
    const { api, sharesObjects } = this.context;
    return (sharesObjects ? withSharedResults(api) : api).list(this.type, { namespace, fieldSelector });
  }

  follow(resourceVersion: string, signal: AbortSignal): AsyncIterable<ObjectChange<T>> {
    if (this.onlyWatches) return this.watch.follow(resourceVersion, signal);
    return streamOf(this.changes(resourceVersion, signal));
  }

  private *changes(resourceVersion: string, signal: AbortSignal): Producer<ObjectChange<T>> {
    const last = yield* this.readable(resourceVersion, signal);
    if (signal.aborted) return;
    yield* forEachOf(this.watch.follow(last, signal), function* (value) {
      yield { value };
    });
  }

  /** What the log tells in plain text, up to the first change that is encrypted. Returns the last resourceVersion. */
  private *readable(resourceVersion: string, signal: AbortSignal): Producer<ObjectChange<T>, string> {
    const { bus, subjects } = this.context;
    const log = yield* awaited(openRegistryLog(bus, subjects));
    const { route, objectName, namespace, skipsOtherNamespaces } = this.selection;
    const only = (skipsOtherNamespaces && namespace) || undefined;
    const filter = subjects.registryOf(this.type.group, this.type.resource, route, objectName, only);
    const cursor = { last: resourceVersion };
    this.readsLog = true;
    try {
      const entries = log.follow({ after: Number(resourceVersion), filter, signal });
      yield* forEachOf(entries, (entry) => this.changeIn(entry, cursor));
    } catch (error) {
      const isCutOff = error instanceof LogExpiredError || error instanceof SlowConsumerError;
      throw isCutOff ? new FeedExpiredError(resourceVersion, { cause: error }) : error;
    } finally {
      this.readsLog = false;
    }
    return cursor.last;
  }

  private *changeIn(
    { data, position }: LogEntry,
    cursor: { last: string },
  ): Producer<ObjectChange<T>, 'stop' | undefined> {
    const read = readRegistryEvent(data, position);
    if (read.event.cause?.trace) this.context.host.spans?.noteWrite(position, read.event.cause.trace);
    // The watch is to go on from here: the resource's last change may be older than API servers remember.
    const resourceVersion = String(read.isEncrypted ? position - 1 : position);
    cursor.last = resourceVersion;
    yield { value: read.isEncrypted ? { kind: 'bookmark', resourceVersion } : this.changeOf(read, resourceVersion) };
    return read.isEncrypted ? 'stop' : undefined;
  }

  private changeOf(read: RegistryEvent, resourceVersion: string): ObjectChange<T> {
    const { type, name, namespace, object } = read.event;
    const isElsewhere = (this.selection.namespace ?? '') !== '' && namespace !== this.selection.namespace;
    if (isElsewhere) return { kind: 'bookmark', resourceVersion };
    if (type === registryv1.Event_Type.TYPE_DELETED) return { kind: 'gone', key: { namespace, name }, resourceVersion };
    if (object.length === 0) return { kind: 'bookmark', resourceVersion };
    // The log has the storage version.
    const current = this.type.group === '' ? (read.object as T) : inVersionOf(this.type, read.object as T);
    if (!this.selects(current)) return { kind: 'gone', key: keyOf(current), resourceVersion };
    return { kind: 'present', object: this.context.sharesObjects ? current : copyJson(current), resourceVersion };
  }
}

function selectorOf<T extends ApiObject>(
  { group, version, resource }: ResourceType<T>,
  { fieldSelector = '' }: ChangeSelection,
): (object: T) => boolean {
  const info = ResourceTable.ofAnyVersion().find(group, version, resource);
  if (fieldSelector === '' || info === undefined) return () => true;
  const selector = parseFieldSelector(fieldSelector);
  return (object) => selector.matches(fieldsOf(info, object));
}
