import {
  type ApiGroupDiscovery,
  type ApiGroupDiscoveryList,
  type ApiObject,
  apiVersionOf,
  type Draft,
  type GroupVersionResource,
  isNotFound,
  isRecord,
  keyOf,
  type LookupKey,
  type ObjectList,
  parseExactJson,
  ResourceTable,
  type ResourceType,
} from '@orrery/api/objects';
import {
  awaited,
  invariant,
  type Milliseconds,
  runTask,
  type Task,
  type Timers,
  taskPromise,
  type Work,
} from '@orrery/runtime';
import { causeText, type WriteCause } from '../cause/write-cause.ts';
import { guardedWrite } from '../election/guarded-write.ts';
import type { LeaseGuard } from '../election/lease-guard.ts';
import { failureOf, isSuccess, type JsonParser, readAnswer } from './api-answer.ts';
import type { DeleteOptions, DynamicClient, ListOptions, Patch, PatchOptions, WriteOptions } from './api-client.ts';
import {
  type ApiTransport,
  type ApiTransportRequest,
  type ApiTransportResponse,
  wholeAnswer,
} from './api-transport.ts';
import type { ApiWatcher, WatchEvent, WatchOptions } from './api-watcher.ts';
import { type Discovery, discoveryAccept, readDiscovery } from './discovery.ts';
import { emitFieldWarnings } from './field-warnings.ts';
import { kindFactsOf, resourceName } from './kind-facts.ts';
import { type LegacyRoot, legacyDiscovery } from './legacy-discovery.ts';
import { ObjectListReader } from './object-list-reader.ts';
import { type ApiObserver, observedTransport } from './observed-transport.ts';
import { eventsInVersionOf, inVersionOf, isPortable, listInVersionOf } from './portable-types.ts';
import { collectionPath, objectPath, queryText } from './resource-path.ts';
import { openResponse, retryDelay } from './retries.ts';
import { servedVersionTransport } from './served-version-transport.ts';

export interface RestApiClientOptions {
  /**
   * Attempts per request while no API server answers, or it asks to come back later. Writes are repeated only where the
   * first attempt was certainly not carried out. Default 8, about six seconds; over HTTPS 11 where the server sends `Retry-After`.
   */
  readonly attemptsMax?: number;
  /** Default `fieldManager` of writes. */
  readonly fieldManager?: string;
  /** Kinds of types that a draft names only by resource. Default: the built-in ones. */
  readonly resources?: ResourceTable;
  /** Counts the requests. */
  readonly observer?: ApiObserver;
  /** Reads an integer that a number would round as a bigint. Default: no. */
  readonly exactIntegers?: boolean;
}

/** Names, paths, bodies and errors of the REST API, over any transport. */
export class RestApiClient implements DynamicClient, ApiWatcher {
  readonly watchSeconds: ApiWatcher['watchSeconds'];
  private readonly attemptsMax: number | undefined;
  private readonly fieldManager: string | undefined;
  private readonly resources: ResourceTable;
  private readonly transport: ApiTransport;
  private readonly parseJson: JsonParser;
  /** By resource name, as of the last discovery that a write has needed. */
  private readonly discoveredKinds = new Map<string, string>();
  private readonly portableTransports = new Map<GroupVersionResource, ApiTransport>();
  private cause: WriteCause | undefined;
  private lease: LeaseGuard | undefined;
  private sharesResults = false;

  constructor(
    transport: ApiTransport,
    private readonly timers: Timers,
    options: RestApiClientOptions = {},
  ) {
    this.transport = options.observer ? observedTransport(transport, options.observer) : transport;
    this.watchSeconds = transport.host === undefined ? undefined : httpsWatchSeconds;
    this.attemptsMax = options.attemptsMax;
    this.fieldManager = options.fieldManager;
    this.parseJson = options.exactIntegers ? parseExactJson : JSON.parse;
    this.resources = options.resources ?? ResourceTable.ofAnyVersion();
  }

  /** The same client, whose writes declare `cause`. */
  withCause(cause: WriteCause): this {
    const client = this.copy();
    client.cause = cause;
    return client;
  }

  /** The same client, which sends no write while `lease` is in doubt. Orrery's storage also rejects its writes once another instance leads. */
  guardedBy(lease: LeaseGuard): this {
    const client = this.copy();
    client.lease = lease;
    return client;
  }

  /** The same client, for a caller that never changes a result: in one process it gets the API server's frozen object instead of a copy. */
  withSharedResults(): this {
    const client = this.copy();
    client.sharesResults = true;
    return client;
  }

  /** Not with this client as its prototype: each client's copies would then have a hidden class of their own. */
  private copy(): this {
    return Object.assign(Object.create(Object.getPrototypeOf(this)), this);
  }

  async get<T extends ApiObject>(type: ResourceType<T>, key: LookupKey): Promise<T | undefined> {
    try {
      return await this.call<T>('GET', objectPath(type, key), { type });
    } catch (error) {
      if (isNotFound(error)) return undefined;
      throw error;
    }
  }

  async list<T extends ApiObject>(type: ResourceType<T>, options: ListOptions = {}): Promise<ObjectList<T>> {
    const accept = options.metadataOnly === true ? metadataAccept : undefined;
    const request = { ...getRequest(chosenPath(type, options)), accept, traceParent: this.cause?.span?.traceParent() };
    const served = await runTask(this.repeated('GET', () => this.readList<T>(this.transportFor(type), request)));
    const list = isPortable(type) ? listInVersionOf(type, served) : served;
    const kind = this.kindOf(type);
    for (const item of list.items) {
      item.apiVersion ??= apiVersionOf(type);
      if (kind !== undefined) item.kind ??= kind;
    }
    return list;
  }

  async watch<T extends ApiObject>(
    type: ResourceType<T>,
    options: WatchOptions,
  ): Promise<AsyncIterable<WatchEvent<T>>> {
    const transport = this.transportFor(type);
    invariant(transport.open !== undefined, 'a transport that only gives whole answers cannot watch');
    const { namespace = '', signal, metadataOnly, ...parameters } = options;
    const query = queryText({ watch: 'true', allowWatchBookmarks: 'true', ...parameters });
    const request = {
      ...getRequest(collectionPath(type, namespace) + query),
      ...(metadataOnly && { accept: metadataWatchAccept }),
    };
    const limits = { signal, silenceMaxMs: watchSilenceMax(options), attemptsMax: this.attemptsMax };
    const answer = await openResponse({ open: transport.open.bind(transport) }, request, this.timers, limits);
    const events = eventsOf<T>(answer.body, this.parseJson);
    return isPortable(type) ? eventsInVersionOf(type, events) : events;
  }

  create<T extends ApiObject, D = never>(
    type: ResourceType<T> & { readonly draftType?: D },
    draft: Draft<T> | NoInfer<D>,
    options?: WriteOptions,
  ): Promise<T> {
    return taskPromise(this.creating(type, draft as Draft<T>, options));
  }

  private *creating<T extends ApiObject>(type: ResourceType<T>, object: Draft<T>, options?: WriteOptions): Task<T> {
    checkCreation(type, object);
    const kind = object.kind ?? this.kindOf(type) ?? (yield* awaited(this.discoverKind(type)));
    const body = { ...object, apiVersion: object.apiVersion ?? apiVersionOf(type), ...(kind && { kind }) };
    const path = collectionPath(type, object.metadata.namespace ?? '') + this.writeQuery(options);
    return yield* this.calling<T>('POST', path, { type, body });
  }

  update<T extends ApiObject>(type: ResourceType<T>, object: T, options?: WriteOptions): Promise<T> {
    return this.call<T>('PUT', objectPath(type, keyOf(object)) + this.writeQuery(options), { type, body: object });
  }

  updateStatus<T extends ApiObject>(type: ResourceType<T>, object: T, options?: WriteOptions): Promise<T> {
    return this.call<T>('PUT', objectPath(type, keyOf(object), 'status') + this.writeQuery(options), {
      type,
      body: object,
    });
  }

  patch<T extends ApiObject>(type: ResourceType<T>, key: LookupKey, patch: Patch, options?: PatchOptions): Promise<T> {
    return taskPromise(this.patching(type, key, patch, options));
  }

  private *patching<T extends ApiObject>(
    type: ResourceType<T>,
    key: LookupKey,
    patch: Patch,
    options?: PatchOptions,
  ): Task<T> {
    const force = patch.type === 'apply' && patch.force === true;
    const path = objectPath(type, key, options?.subresource) + this.writeQuery(options, force);
    if (patch.type === 'apply' && !('kind' in patch.body) && this.kindOf(type) === undefined)
      yield* awaited(this.discoverKind(type));
    const body = this.patchBody(type, key, patch);
    return yield* this.calling<T>('PATCH', path, { type, body, contentType: patchContentTypes[patch.type] });
  }

  async delete<T extends ApiObject>(type: ResourceType<T>, key: LookupKey, options?: DeleteOptions): Promise<void> {
    const body = { kind: 'DeleteOptions', apiVersion: 'v1', ...options };
    try {
      await this.call('DELETE', objectPath(type, key), { type, body });
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }

  async deleteCollection<T extends ApiObject>(
    type: ResourceType<T>,
    which: ListOptions,
    options?: DeleteOptions,
  ): Promise<void> {
    const body = { kind: 'DeleteOptions', apiVersion: 'v1', ...options };
    await this.call('DELETE', chosenPath(type, which), { type, body, accept: metadataAccept });
  }

  async discover(): Promise<Discovery> {
    const roots = await Promise.all(
      ['/api', '/apis'].map((path) =>
        this.call<ApiGroupDiscoveryList | LegacyRoot>('GET', path, { accept: discoveryAccept }),
      ),
    );
    const groups: ApiGroupDiscovery[] = [];
    for (const root of roots)
      groups.push(
        ...('items' in root ? (root.items ?? []) : await legacyDiscovery(root, (path) => this.call('GET', path))),
      );
    return readDiscovery(groups);
  }

  /** The `gitVersion` of `/version`, such as `v1.34.3-gke.100`. */
  async serverVersion(): Promise<string> {
    return (await this.call<{ gitVersion: string }>('GET', '/version')).gitVersion;
  }

  getSubresource<T extends ApiObject, B extends object>(
    type: ResourceType<T>,
    key: LookupKey,
    subresource: string,
  ): Promise<B> {
    return this.call<B>('GET', objectPath(type, key, subresource), { type });
  }

  createSubresource<T extends ApiObject, B extends object>(
    type: ResourceType<T>,
    key: LookupKey,
    subresource: string,
    body: object,
  ): Promise<B> {
    return this.call<B>('POST', objectPath(type, key, subresource), { type, body });
  }

  /** PUTs to a subresource: `finalize`, `ephemeralcontainers`. */
  updateSubresource<T extends ApiObject>(type: ResourceType<T>, object: T, subresource: string): Promise<T> {
    return this.call<T>('PUT', objectPath(type, keyOf(object), subresource) + this.writeQuery(), {
      type,
      body: object,
    });
  }

  private call<R>(method: ApiTransportRequest['method'], path: string, options?: CallOptions): Promise<R> {
    return taskPromise(this.calling<R>(method, path, options));
  }

  private *calling<R>(method: ApiTransportRequest['method'], path: string, options: CallOptions = {}): Task<R> {
    const { type } = options;
    const response = yield* this.succeeding(method, path, options);
    const result =
      this.sharesResults && response.object ? (response.object as R) : readAnswer<R>(response, this.parseJson);
    return type && isPortable(type) ? inVersionOf(type, result) : result;
  }

  /** Throws the `ApiError` of the last attempt. */
  protected succeeding(
    method: ApiTransportRequest['method'],
    path: string,
    { type, body, contentType = 'application/json', accept, batch }: CallOptions,
  ): Task<ApiTransportResponse> {
    const hasBody = body !== undefined;
    const request = {
      method,
      path,
      contentType: hasBody ? contentType : '',
      accept,
      body: hasBody ? Buffer.from(JSON.stringify(body)) : empty,
      cause: hasBody ? this.cause && causeText(this.cause) : undefined,
      traceParent: this.cause?.span?.traceParent(),
      batch,
    };
    const transport = this.transportFor(type);
    const { lease } = this;
    if (lease === undefined || method === 'GET') return this.repeated(method, () => this.send(transport, request));
    const { tenure } = lease;
    return this.repeated(method, () =>
      guardedWrite(lease, tenure, (term) => this.send(transport, { ...request, term })),
    );
  }

  private transportFor(type: GroupVersionResource | undefined): ApiTransport {
    if (type === undefined || !isPortable(type)) return this.transport;
    return this.portableTransports.getOrInsertComputed(type, () => servedVersionTransport(this.transport, type));
  }

  private *send(transport: ApiTransport, request: ApiTransportRequest): Task<ApiTransportResponse> {
    const response = yield* awaited(transport.send(request, { takesObject: this.sharesResults }));
    if (response.warnings?.length)
      emitFieldWarnings(`${request.method} ${request.path.split('?')[0]}`, response.warnings);
    if (!isSuccess(response.status)) throw failureOf(response);
    return response;
  }

  private async readList<T extends ApiObject>(
    transport: ApiTransport,
    request: ApiTransportRequest,
  ): Promise<ObjectList<T>> {
    const reader = new ObjectListReader<T>(undefined, this.parseJson);
    if (transport.open === undefined) {
      const response = await transport.send(request);
      if (!isSuccess(response.status)) throw failureOf(response);
      reader.take(response.body);
      return reader.end();
    }
    const answer = await transport.open(request, { takesObject: this.sharesResults });
    if (!isSuccess(answer.status)) throw failureOf(await wholeAnswer(answer));
    const shared = this.sharesResults ? (answer.object as ObjectList<T> | undefined) : undefined;
    for await (const piece of answer.body) if (shared === undefined) reader.take(piece);
    return shared ?? reader.end();
  }

  private *repeated<R>(method: string, attemptOnce: () => Work<R>): Task<R> {
    for (let attempt = 1; ; attempt++) {
      try {
        return yield* awaited(attemptOnce());
      } catch (error) {
        const delay = retryDelay(method, error, attempt, this.attemptsMax);
        if (delay === undefined) throw error;
        yield* awaited(this.timers.sleep(delay));
      }
    }
  }

  private patchBody<T extends ApiObject>(type: ResourceType<T>, { name }: LookupKey, patch: Patch): object {
    if (patch.type === 'json') return patch.operations;
    if (patch.type !== 'apply') return patch.body;
    const metadata = { ...(patch.body as Partial<ApiObject>).metadata, name };
    return { apiVersion: apiVersionOf(type), kind: this.kindOf(type), ...patch.body, metadata };
  }

  protected writeQuery(options?: WriteOptions, force = false): string {
    const { fieldManager = this.fieldManager, fieldValidation, dryRun } = options ?? {};
    const flags = { force: force ? 'true' : undefined, dryRun: dryRun ? 'All' : undefined };
    return queryText({ fieldManager, fieldValidation, ...flags });
  }

  private kindOf<T extends ApiObject>(type: ResourceType<T>): string | undefined {
    return kindFactsOf(type, this.resources)?.kind ?? this.discoveredKinds.get(resourceName(type));
  }

  /** For a type from `resourceType`, which names only the path. `undefined` where it is not served: the request then gets its 404. */
  private async discoverKind<T extends ApiObject>(type: ResourceType<T>): Promise<string | undefined> {
    const { resources } = await this.discover();
    this.discoveredKinds.clear();
    for (const served of resources) this.discoveredKinds.set(resourceName(served), served.kind);
    return this.kindOf(type);
  }
}

/** `RestApiClient.withCause` for any client: one that is not ours declares nothing. */
export function withCause<Api extends object>(api: Api, cause: WriteCause | undefined): Api {
  return cause !== undefined && api instanceof RestApiClient ? api.withCause(cause) : api;
}

/** `RestApiClient.guardedBy` for any client. */
export function guardedBy<Api extends object>(api: Api, lease: LeaseGuard | undefined): Api {
  return lease !== undefined && api instanceof RestApiClient ? api.guardedBy(lease) : api;
}

/** `RestApiClient.withSharedResults` for any client. */
export function withSharedResults<Api extends object>(api: Api): Api {
  return api instanceof RestApiClient ? api.withSharedResults() : api;
}

interface CallOptions {
  readonly type?: GroupVersionResource;
  readonly body?: object;
  readonly contentType?: string;
  readonly accept?: string;
  readonly batch?: ApiTransportRequest['batch'];
}

const metadataAccept = 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json';
const metadataWatchAccept = 'application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1,application/json';
/** HTTP/1.1 has no pings, so the end of a short watch is what shows that the connection works. */
const httpsWatchSeconds = { min: 26, max: 32 };
const empty = new Uint8Array();

const patchContentTypes = {
  json: 'application/json-patch+json',
  merge: 'application/merge-patch+json',
  strategic: 'application/strategic-merge-patch+json',
  apply: 'application/apply-patch+yaml',
} as const;

/** Servers send a bookmark each minute, and end a watch at its timeout. One that is silent for longer is taken for broken. */
function watchSilenceMax({ timeoutSeconds }: WatchOptions): Milliseconds {
  return timeoutSeconds && timeoutSeconds <= httpsWatchSeconds.max ? 40_000 : 150_000;
}

/** Plain JavaScript may pass the object alone, as other clients take it. */
function checkCreation(type: unknown, draft: unknown): void {
  if (!isRecord(type) || typeof type.resource !== 'string' || !isRecord(draft)) {
    throw new TypeError(
      'create takes a resource type and an object: api.create(ConfigMap, { metadata, … }). In a test, cluster.apply(object) takes the object alone',
    );
  }
  if (!isRecord(draft.metadata)) throw new TypeError(`an object of ${type.resource} needs "metadata" with a name`);
}

/** The collection, and which of its objects are meant. */
function chosenPath<T extends ApiObject>(type: ResourceType<T>, options: ListOptions): string {
  const { namespace = '', continue: from, metadataOnly: _, ...parameters } = options;
  return collectionPath(type, namespace) + queryText({ ...parameters, continue: from });
}

function getRequest(path: string): ApiTransportRequest {
  return { method: 'GET', path, contentType: '', body: empty };
}

/** One for each line; a line that is cut off is no event. */
async function* eventsOf<T extends ApiObject>(
  body: AsyncIterable<Uint8Array>,
  parseJson: JsonParser,
): AsyncIterable<WatchEvent<T>> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const piece of body) {
    const lines = (rest + decoder.decode(piece, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) if (line !== '') yield parseJson(line) as WatchEvent<T>;
  }
}
