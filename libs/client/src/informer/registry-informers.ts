import { type ApiObject, includesNodeLeases, type ResourceType } from '@orrery/api/objects';
import { type Host, invariant, type Timer } from '@orrery/runtime';
import type { ApiWatcher } from '../api/api-watcher.ts';
import { kindFactsOf } from '../api/kind-facts.ts';
import { isPortable } from '../api/portable-types.ts';
import type { ChangeFeed, ChangeSelection } from '../change-feed/change-feed.ts';
import { OptionalFeed } from '../change-feed/optional-feed.ts';
import { RegistryFeed, type RegistryFeedContext } from '../change-feed/registry-feed.ts';
import { WatchFeed } from '../change-feed/watch-feed.ts';
import { FeedInformer } from './feed-informer.ts';
import type { FailureExplainer, Informer, InformerOptions, Informers } from './informer.ts';
import { NamespacesInformer } from './namespaces-informer.ts';
import { selectionOf, wholeTypeOf } from './selected-type.ts';

/** What informers need from outside that follow the registry log. */
export type InformerContext = RegistryFeedContext;

/** What informers need from outside that watch an API server over HTTPS, of any Kubernetes: `api` is an `HttpApiClient`. */
export interface WatchInformerContext {
  /** The client that lists and watches. */
  readonly api: ApiWatcher;
  /** The clock, timers and logger to use. */
  readonly host: Host;
  /** Built-in kinds that only some Kubernetes versions have count as empty where they are not served. Default: their informers fail. */
  readonly skipsUnserved?: boolean | undefined;
}

/**
 * Informers for one process. Nothing runs before `start`; informers that are asked for later run after the next `start`. With `namespaces`, those of
 * namespaced kinds cache no others.
 */
export function createInformers(
  context: InformerContext | WatchInformerContext,
  explain?: FailureExplainer,
  namespaces?: readonly string[],
): Informers {
  return new FeedInformers(context, explain, namespaces);
}

/** Whether a cache needs an API server's watch: the registry log has all objects of a resource, whole. */
export function isFiltered(type: ResourceType<ApiObject>, namespaces: readonly string[] | undefined): boolean {
  return selectionOf(type) !== undefined || (namespaces !== undefined && kindFactsOf(type)?.namespaced !== false);
}

class FeedInformers implements Informers {
  private readonly informers = new Map<
    string,
    Pick<FeedInformer<ApiObject>, 'start' | 'refresh' | 'stop' | 'problem'>
  >();
  /** Those without a selection: key functions ask for them with every change. */
  private readonly ofWholeType = new WeakMap<object, unknown>();
  private readonly ofNamespaces = new Map<string, unknown>();
  private stopped = false;
  /** Set while a user's code watches the nodes' heartbeats: it gets each of them. */
  private unskipped: Timer | undefined;

  constructor(
    private readonly context: InformerContext | WatchInformerContext,
    private readonly explain?: FailureExplainer,
    private readonly namespaces?: readonly string[],
  ) {}

  for<T extends ApiObject>(type: ResourceType<T>, options: InformerOptions<T> = {}): Informer<T> {
    if (isFiltered(type, this.namespaces) || options.labelSelector || options.metadataOnly)
      return this.filtered(wholeTypeOf(type), { ...selectionOf(type), ...options });
    const { fieldSelector = '', namespace = '', route = '*', objectName = '*' } = options;
    const isWhole = fieldSelector === '' && namespace === '' && route === '*' && objectName === '*';
    const whole = isWhole ? (this.ofWholeType.get(type) as FeedInformer<T> | undefined) : undefined;
    const scope = options.skipsOtherNamespaces ? `only ${namespace}` : namespace;
    const id = whole
      ? ''
      : [type.group, type.version, type.resource, scope, fieldSelector, route, objectName].join('|');
    const existing = whole ?? (this.informers.get(id) as FeedInformer<T> | undefined);
    if (existing !== undefined) {
      if (isWhole && !whole) this.ofWholeType.set(type, existing);
      existing.addIndexes(options);
      return existing;
    }
    return this.create(id, type, options, kindFactsOf(type)?.converted !== true);
  }

  get problem(): string | undefined {
    for (const { problem } of this.informers.values()) if (problem !== undefined) return problem;
    return undefined;
  }

  async start(): Promise<void> {
    invariant(!this.stopped, 'informers do not start again after they were stopped');
    await Promise.all([...this.informers.values()].map((informer) => informer.start()));
  }

  refresh(resourceVersion: string): void {
    for (const informer of this.informers.values()) informer.refresh(Number(resourceVersion));
  }

  async stop(): Promise<void> {
    this.stopped = true;
    this.unskipped?.cancel();
    await Promise.all([...this.informers.values()].map((informer) => informer.stop()));
  }

  private get isOfService(): boolean {
    return 'sharesObjects' in this.context && this.context.sharesObjects === true;
  }

  private filtered<T extends ApiObject>(type: ResourceType<T>, options: InformerOptions<T>): Informer<T> {
    const { labelSelector = '', fieldSelector = '', metadataOnly = false, namespace = '' } = options;
    const id = JSON.stringify([type.group, type.version, type.resource, labelSelector, fieldSelector, metadataOnly]);
    const inNamespace = (name: string): Informer<T> => {
      const existing = this.informers.get(id + name) as FeedInformer<T> | undefined;
      existing?.addIndexes(options);
      // A built-in service may read the whole log, which costs less than a watch.
      const readsLog = this.isOfService && kindFactsOf(type)?.converted !== true;
      return existing ?? this.create(id + name, type, { ...options, namespace: name }, readsLog);
    };
    if (namespace !== '' || !this.namespaces || !isFiltered(type, this.namespaces)) return inNamespace(namespace);
    const existing = this.ofNamespaces.get(id) as Informer<T> | undefined;
    if (existing !== undefined && options.indexes === undefined) return existing;
    const parts = new Map(this.namespaces.map((name) => [name, inNamespace(name)]));
    const informer = existing ?? new NamespacesInformer(type, parts);
    this.ofNamespaces.set(id, informer);
    return informer;
  }

  private create<T extends ApiObject>(
    id: string,
    type: ResourceType<T>,
    options: InformerOptions<T>,
    readsLog: boolean,
  ): Informer<T> {
    const informer = new FeedInformer(
      type,
      options,
      this.feedOf(type, options, readsLog),
      this.context.host,
      this.explain,
    );
    this.informers.set(id, informer);
    if (!this.isOfService && includesNodeLeases(type, options.namespace ?? ''))
      this.unskipped ??= this.context.host.timers.preventSkips?.();
    return informer;
  }

  private feedOf<T extends ApiObject>(
    type: ResourceType<T>,
    selection: ChangeSelection,
    readsLog: boolean,
  ): ChangeFeed<T> {
    const { context } = this;
    const feed =
      readsLog && 'bus' in context
        ? new RegistryFeed(type, selection, context)
        : new WatchFeed(type, selection, context.api, context.host.random);
    const isOptional = 'skipsUnserved' in context && context.skipsUnserved && isPortable(type);
    return isOptional ? new OptionalFeed(feed, context.host.timers) : feed;
  }
}
