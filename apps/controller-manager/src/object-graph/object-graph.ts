import { type ApiObject, CustomResourceDefinition, defaultRelease, type ObjectList } from '@orrery/api/objects';
import { type Bus, type LogEntry, LogExpiredError, openRegistryLog, type Subjects } from '@orrery/bus';
import {
  type ApiWatcher,
  type DynamicClient,
  portableType,
  type RegistryEvent,
  readRegistryEvent,
  withTrigger,
} from '@orrery/client';
import { registryv1 } from '@orrery/proto';
import {
  awaited,
  Backoff,
  forEachOf,
  type Host,
  ignoreAbort,
  type Milliseconds,
  runTask,
  type Task,
} from '@orrery/runtime';
import { GraphIndex } from './graph-index.ts';
import { type GraphNode, graphNode } from './graph-node.ts';
import {
  type GraphResource,
  isDefinition,
  isIgnored,
  remoteResources,
  resourceKey,
  servedResource,
  storedResources,
  watchableResources,
} from './graph-resources.ts';
import { loggedObjects } from './logged-objects.ts';
import { ResourceInformers, type ResourceListener } from './resource-informers.ts';
import { ResourceLister } from './resource-lister.ts';
import type { ResourceReader } from './resource-reader.ts';

/** Called after the graph holds the change; `current` is undefined for an object that is gone. */
export type GraphListener = (change: { previous: GraphNode | undefined; current: GraphNode | undefined }) => void;

/** Where the registry log is. */
interface LogPlace {
  readonly bus: Bus;
  readonly subjects: Subjects;
}

/** `ClusterSource` of `@orrery/client` is such. */
export type ObjectGraphContext = { readonly host: Host } & (
  | ({ readonly api: DynamicClient & ApiWatcher } & LogPlace)
  | { readonly api: DynamicClient & ApiWatcher }
);

const retryBackoff = { initialMs: 500, maxMs: 5_000 };
/** Extension servers have no log to follow: what they keep is listed this often, as upstream looks for new resources. */
const remoteInterval: Milliseconds = 30_000;

/**
 * Every object of the cluster with its owners: each resource is listed once, and the whole registry log followed from before that; over HTTPS, where
 * there is no such log, each resource by an informer, and so where the log tells a resource encrypted. Objects of a resource that cannot be listed are unknown, but for those that change,
 * until a later attempt succeeds. Events (the objects) are left out.
 */
export class ObjectGraph {
  private readonly index = new GraphIndex();
  private readonly resources = new Map<string, GraphResource>();
  private readonly reader: ResourceReader;
  /** The reader, where there is a registry log. */
  private readonly lister: ResourceLister | undefined;
  /** Resources that the registry log has told encrypted: from then on only their informers count. */
  private readonly encrypted: ResourceInformers;
  private readonly listeners = new Set<GraphListener>();
  private readonly stopping = new AbortController();
  private running: Promise<unknown> | undefined;
  /** Aborts when there may be other resources than at the last look. */
  private news = new AbortController();
  /** The log has been read up to here; 0 before the resources are known. */
  private revision = 0;

  constructor(
    private readonly context: ObjectGraphContext,
    release = defaultRelease,
  ) {
    const { api, host } = context;
    this.encrypted = new ResourceInformers(api, host, this.applyInformed);
    this.encrypted.onKnown((resource) => this.keepInformed(resource), this.stopping.signal);
    if ('bus' in context) {
      this.lister = new ResourceLister(api, host, release, (resource, list, gone) => this.merge(resource, list, gone));
      this.reader = this.lister;
    } else this.reader = new ResourceInformers(api, host, this.applyInformed);
  }

  get(uid: string): GraphNode | undefined {
    return this.index.get(uid);
  }

  all(): GraphNode[] {
    return this.index.all();
  }

  dependents(uid: string): GraphNode[] {
    return this.index.dependents(uid);
  }

  /** Objects of a resource in a namespace; `undefined` where that is not known now, or the resource is not served. */
  count(namespace: string, group: string, resource: string): number | undefined {
    const isServed = this.resources.has(resourceKey({ group, resource }));
    const isKnown = isServed && this.reader.isKnown({ group, resource });
    return isKnown ? this.index.count(namespace, group, resource) : undefined;
  }

  /** Not all objects are in the graph: some resource has not been listed since the log was lost, or cannot be. */
  get isIncomplete(): boolean {
    return !this.hasResources || this.reader.hasUnknown || this.encrypted.hasUnknown;
  }

  private get hasResources(): boolean {
    return this.lister ? this.revision > 0 : this.resources.size > 0;
  }

  /** The resource of a kind, which may be in lower case as for upstream's REST mapper; `undefined` where none is known to be served. */
  resourceOfKind(group: string, kind: string): GraphResource | undefined {
    for (const resource of this.resources.values()) {
      if (resource.group === group && [resource.kind, resource.kind.toLowerCase()].includes(kind)) return resource;
    }
    return undefined;
  }

  /** The object was written from here. The log or an informer tells what has become of it, but for objects of extension servers. */
  written({ type }: GraphNode): void {
    const resource = this.resources.get(resourceKey(type));
    if (resource?.kept === 'remote') this.lister?.read(resource);
  }

  /** Listens until `signal` aborts. */
  onChange(listener: GraphListener, signal: AbortSignal): void {
    this.listeners.add(listener);
    signal.addEventListener('abort', () => this.listeners.delete(listener));
  }

  /** Calls `listener` whenever the objects of a resource have become known, until `signal` aborts. */
  onKnown(listener: (resource: GraphResource) => void, signal: AbortSignal): void {
    this.reader.onKnown(listener, signal);
  }

  start(): void {
    const { context } = this;
    this.running ??= Promise.all(['bus' in context && this.followLog(context), this.followRemote()]);
  }

  /** Resolves when each resource has been listed, or could not be at the first attempt. Rejects with `AbortedError` when the graph stops. */
  surveyed(): Promise<void> {
    return this.reader.surveyed;
  }

  /** May be called twice. */
  async stop(): Promise<void> {
    this.stopping.abort();
    await Promise.all([this.reader.stop(), this.encrypted.stop()]);
    await this.running;
  }

  /** From the API, as the graph keeps no schemas; for controllers whose own account may not read them. */
  async readCrds(): Promise<readonly CustomResourceDefinition[]> {
    return (await this.context.api.list(CustomResourceDefinition)).items;
  }

  private async followLog(place: LogPlace): Promise<void> {
    const { signal } = this.stopping;
    const { timers, logger } = this.context.host;
    const backoff = new Backoff(retryBackoff, this.context.host.random);
    while (!signal.aborted) {
      const before = this.revision;
      try {
        if (this.revision === 0) await this.findResources(place);
        await this.follow(place, signal);
      } catch (error) {
        if (signal.aborted) return;
        if (before > 0 && this.revision > before) backoff.reset();
        if (error instanceof LogExpiredError) this.revision = 0;
        logger.warn('object graph lost the log', { error, after: this.revision });
        await timers.sleep(backoff.next(), signal).catch(ignoreAbort);
      }
    }
  }

  /** The log is followed from this moment on; the lists come meanwhile, each in its own time. */
  private async findResources({ bus, subjects }: LogPlace): Promise<void> {
    const definitions = await this.context.api.list(CustomResourceDefinition);
    const revision = Number(definitions.metadata.resourceVersion);
    const isFirst = this.index.all().length === 0;
    const log = await openRegistryLog(bus, subjects);
    const logged = isFirst ? await loggedObjects(log, revision, this.stopping.signal).catch(() => []) : [];
    if (this.stopping.signal.aborted) return;
    const served = [
      ...storedResources(),
      ...definitions.items.flatMap((definition) => servedResource(definition) ?? []),
    ];
    const remote = [...this.resources.values()].filter(({ kept }) => kept === 'remote');
    this.resources.clear();
    for (const resource of [...served, ...remote]) this.resources.set(resourceKey(resource), resource);
    const skipped = new Set(logged.map(({ resource }) => resourceKey(resource)));
    this.reader.survey([...this.resources.values()].filter((resource) => !skipped.has(resourceKey(resource))));
    for (const { resource, items } of logged) this.lister?.take(resource, { ...definitions, items });
    this.revision = revision;
  }

  private async followRemote(): Promise<void> {
    const { signal } = this.stopping;
    const { timers, logger } = this.context.host;
    while (!signal.aborted) {
      this.news = new AbortController();
      try {
        await this.listRemote();
      } catch (error) {
        if (!signal.aborted) logger.warn('resources of extension servers are not known', { error });
      }
      await timers
        .sleep(remoteInterval, AbortSignal.any([signal, this.news.signal]), { period: remoteInterval })
        .catch(ignoreAbort);
    }
  }

  private async listRemote(): Promise<void> {
    const { api } = this.context;
    const found = await (this.lister ? remoteResources(api) : watchableResources(api));
    if (this.stopping.signal.aborted) return;
    for (const resource of found.resources) this.serve(resource);
    if (this.lister) for (const resource of found.resources) this.lister.read(resource);
    else this.reader.survey(found.resources);
    for (const resource of this.resources.values()) {
      const mayBeThere = found.groupVersions.has(`${resource.group}/${resource.version}`);
      if (resource.kept === 'remote' && !mayBeThere && !found.resources.includes(resource)) this.forget(resource);
    }
  }

  private async follow({ bus, subjects }: LogPlace, signal: AbortSignal): Promise<void> {
    const log = await openRegistryLog(bus, subjects);
    // With a filter it shares the informers' consumer, so that the broker sends each entry once.
    const entries = log.follow({ after: this.revision, filter: subjects.registryOfAll(), signal });
    await runTask(forEachOf(entries, (entry) => (signal.aborted ? 'stop' : this.take(entry))));
  }

  private *take({ data, position }: LogEntry): Task<void> {
    const read = readRegistryEvent(data, position);
    if (read.event.cause?.trace) this.context.host.spans?.noteWrite(position, read.event.cause.trace);
    if (read.isEncrypted) yield* awaited(this.applyEncrypted(read));
    else this.apply(read);
    this.revision = position;
  }

  /** The event does not say what the object is: an API server tells that to an informer. */
  private async applyEncrypted({ event }: RegistryEvent): Promise<void> {
    const resource = this.resources.get(resourceKey(event));
    if (resource === undefined || isIgnored(event)) return;
    this.encrypted.read(resource);
    if (!isDefinition(event)) return;
    const selection = { fieldSelector: `metadata.name=${event.name}` };
    const [definition] = (await this.context.api.list(CustomResourceDefinition, selection)).items;
    if (definition !== undefined) return this.adopt(definition);
    // A definition is named `<plural>.<group>`.
    const dot = event.name.indexOf('.');
    const defined = { group: event.name.slice(dot + 1), resource: event.name.slice(0, dot) };
    const gone = this.resources.get(resourceKey(defined));
    if (gone !== undefined) this.forget(gone);
  }

  /** What is not there any more has gone before its informer began. */
  private keepInformed(resource: GraphResource): void {
    for (const { uid, key } of this.index.ofResource(resource.group, resource.resource)) {
      if (!this.encrypted.has(resource, key, uid)) this.remove(uid);
    }
  }

  private apply(read: RegistryEvent): void {
    const { event } = read;
    if (event.type === registryv1.Event_Type.TYPE_UNSPECIFIED || isIgnored(event)) return;
    const isGone = event.type === registryv1.Event_Type.TYPE_DELETED;
    // Also where a list has already shown the definition as it is now: the resource that it adds is not known from there.
    if (isDefinition(event)) this.followDefinition(read.object as CustomResourceDefinition, isGone);
    if (this.encrypted.follows(event)) return;
    const known = this.index.get(event.uid);
    if (known !== undefined && known.revision >= Number(event.revision)) return;
    if (isGone) {
      this.lister?.noteDeleted(event.uid);
      withTrigger(Number(event.revision), () => this.remove(event.uid));
      return;
    }
    const { object } = read;
    const version = this.resources.get(resourceKey(event))?.version ?? event.version;
    this.put(graphNode(portableType({ group: event.group, version, resource: event.resource }), object.kind, object));
  }

  private readonly applyInformed: ResourceListener = ({ group, version, resource, kind }, { previous, current }) => {
    if (isDefinition({ group, resource })) this.news.abort();
    if (current !== undefined) this.put(graphNode(portableType({ group, version, resource }), kind, current));
    else if (previous !== undefined) this.remove(previous.metadata.uid);
  };

  private followDefinition(definition: CustomResourceDefinition, isGone: boolean): void {
    const { group, names } = definition.spec;
    const resource = this.resources.get(resourceKey({ group, resource: names.plural }));
    if (!isGone) this.adopt(definition);
    else if (resource !== undefined) this.forget(resource);
  }

  /** From now on the objects of the definition are asked for in a version that it serves. */
  private adopt(definition: CustomResourceDefinition): void {
    const current = servedResource(definition);
    if (current === undefined) return;
    const isNew = !this.resources.has(resourceKey(current));
    this.serve(current);
    // What was unknown may have become readable with the change.
    if (isNew || !this.reader.isKnown(current)) this.reader.read(current);
  }

  private serve(resource: GraphResource): void {
    const before = this.resources.get(resourceKey(resource));
    this.resources.set(resourceKey(resource), resource);
    if (before === undefined || before.version === resource.version) return;
    if (this.encrypted.follows(resource)) this.encrypted.read(resource);
    const type = portableType(resource);
    for (const node of this.index.ofResource(resource.group, resource.resource)) this.index.put({ ...node, type });
  }

  /** The resource is served no more. What the log says of its objects still counts, where it says that in plain text. */
  private forget(resource: GraphResource): void {
    const isTold = resource.kept === 'here' && !this.encrypted.follows(resource);
    this.resources.delete(resourceKey(resource));
    this.reader.forget(resource);
    this.encrypted.forget(resource);
    if (isTold) return;
    for (const { uid } of this.index.ofResource(resource.group, resource.resource)) this.remove(uid);
  }

  /** `deleted`: what the log has reported as gone since the list was asked for. */
  private merge(resource: GraphResource, list: ObjectList<ApiObject>, deleted: ReadonlySet<string>): void {
    if (this.encrypted.isKnown(resource)) return;
    const { group, kind, kept } = resource;
    const type = portableType(resource);
    const listed = new Set(list.items.map(({ metadata }) => metadata.uid));
    const revision = Number(list.metadata.resourceVersion);
    // The log has told of it since. A cluster that was restored from a backup may begin again behind what is remembered from before.
    const isNewer = (node: GraphNode | undefined) =>
      kept === 'here' && node !== undefined && node.revision > revision && node.revision <= this.revision;
    for (const node of this.index.ofResource(group, resource.resource)) {
      if (!listed.has(node.uid) && !isNewer(node)) this.remove(node.uid);
    }
    for (const object of list.items) {
      const { uid } = object.metadata;
      if (!deleted.has(uid) && !isNewer(this.index.get(uid))) this.put(graphNode(type, kind, object));
    }
  }

  private put(current: GraphNode): void {
    const previous = this.index.get(current.uid);
    if (previous?.revision === current.revision) return;
    this.index.put(current);
    for (const listener of this.listeners) withTrigger(current.revision, () => listener({ previous, current }));
  }

  private remove(uid: string): void {
    const previous = this.index.get(uid);
    if (previous === undefined) return;
    this.index.remove(uid);
    for (const listener of this.listeners) listener({ previous, current: undefined });
  }
}
