import {
  ApiError,
  badRequest,
  expired,
  notFound,
  parseFieldSelector,
  parseLabelSelector,
  type ResourceCatalog,
  type ResourceInfo,
  releaseOf,
  requireSupportedFields,
  storageKey,
  storagePrefix,
  timeout,
} from '@orrery/api';
import type { CachedObject } from '../cache/cached-object.ts';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { ObjectVersions } from '../custom-resources/object-versions.ts';
import type { ApiResponse } from '../http/api-response.ts';
import type { ListMetadata, Representation } from '../negotiation/representation.ts';
import type { KeyValueStore } from '../storage/key-value-store.ts';
import { RevisionCompactedError } from '../storage/storage-errors.ts';
import { type ContinueToken, decodeContinue, encodeContinue } from './continue-token.ts';
import { checkContinued, listOptionsOf, readingSelectors } from './list-options.ts';
import { ObjectFilter } from './object-filter.ts';
import { type ObjectPage, PastObjects } from './past-objects.ts';
import type { ResourceContext } from './resource-context.ts';
import { getStateOf, type ReadState, readStateOf, tooLargeResourceVersion } from './resource-version.ts';
import { ShardSelector } from './shard-selector.ts';

const listExpired = 'The resourceVersion for the provided list is too old.';
const continueExpired =
  'The provided continue parameter is too old to display a consistent list result. You can start a new list without the continue parameter, ' +
  'or use the continue token in this response to retrieve the remainder of the results. Continuing with the provided token results in an ' +
  'inconsistent list - objects that were created, modified, or deleted between the time the first chunk was returned and now may show up in the list.';

/** Answers get and list from the cache; only a past that the cache does not hold comes from storage. */
export class ObjectReader {
  private readonly past: PastObjects;

  constructor(
    private readonly cache: ObjectCache,
    store: KeyValueStore,
    private readonly versions: ObjectVersions,
    private readonly catalog: Pick<ResourceCatalog, 'find'>,
  ) {
    this.past = new PastObjects(store);
  }

  async get(context: ResourceContext): Promise<CachedObject> {
    const { stored, target } = context;
    const state = getStateOf(context);
    await this.reach(state);
    const found = this.cache.of(stored).get(storageKey(stored, target.namespace, target.name));
    if (found === undefined) throw notFound(context.info, target.name);
    if (!stored.custom) return found;
    const row = this.currentRow(stored) ?? stored;
    if (state.kind === 'newest') await this.versions.checkWebhook(row, found);
    const served = await this.versions.serveOne(row, found);
    context.notes.warn(this.versions.warningOf(served) ?? '');
    return served;
  }

  /** A CRD can change while a request waits for the cache. A client that got a newer object in the older schema would erase its new fields. */
  currentRow(stored: ResourceInfo): ResourceInfo | undefined {
    return stored.custom ? this.catalog.find(stored.group, stored.version, stored.resource) : stored;
  }

  async list(context: ResourceContext, representation: Representation): Promise<ApiResponse> {
    const { objects, metadata } = await this.select(context);
    return representation.list(objects, metadata);
  }

  /** The page that the request's list options choose. */
  async select(context: ResourceContext): Promise<{ objects: readonly CachedObject[]; metadata: ListMetadata }> {
    const options = listOptionsOf(context.request.query, 'list', releaseOf(context.info));
    const filter = filterOf(context);
    const token = options.continue === '' ? undefined : decodeContinue(options.continue, filter.prefix);
    if (token !== undefined) checkContinued(options);
    const state = token === undefined ? readStateOf(options) : continuedState(token);
    await this.reach(state);
    // Upstream's cache ignores the limit of a list that takes any state, and clients rely on getting all of it.
    const limit = token === undefined && state.kind === 'any' ? 0 : options.limit;
    const from = token?.from ?? filter.prefix;
    const revision = state.kind === 'exactly' ? state.revision : this.cache.revision;
    const resource = this.cache.of(context.stored);
    // A state expires with upstream even where nothing has changed since, so that the cache could still show it.
    if (state.kind === 'exactly' && resource.lastChange <= revision) {
      await unexpired(this.past.requireReadable(filter.prefix, revision), filter, token);
    }
    const row = this.currentRow(context.stored) ?? context.stored;
    const serve = (objects: readonly CachedObject[]) => this.versions.serve(row, objects);
    const page =
      resource.lastChange <= revision
        ? pageOf(await serve(resource.range(filter.prefix, from)), filter, limit)
        : await unexpired(this.past.page(filter, from, revision, limit, serve), filter, token);
    if (row.custom) for (const served of page.objects) context.notes.warn(this.versions.warningOf(served) ?? '');
    return { objects: page.objects, metadata: metadataOf(page, filter, revision) };
  }

  /** Waits until the cache is new enough for `state`. */
  async reach(state: ReadState): Promise<void> {
    if (state.kind === 'any') return;
    if (state.kind === 'newest') {
      if (await this.cache.waitUntilFresh()) return;
      throw timeout('the cache is behind storage; please retry', 1);
    }
    if (await this.cache.waitFor(state.revision)) return;
    throw tooLargeResourceVersion(state.revision, this.cache.revision);
  }
}

/** Throws `Expired` where the state is gone; whoever was reading pages of it may go on with the newest. */
async function unexpired<T>(reading: Promise<T>, filter: ObjectFilter, token: ContinueToken | undefined): Promise<T> {
  try {
    return await reading;
  } catch (error) {
    if (!(error instanceof RevisionCompactedError)) throw error;
    if (token === undefined) throw expired(listExpired);
    const metadata = { continue: encodeContinue({ revision: 'newest', from: token.from }, filter.prefix) };
    throw new ApiError({ ...expired(continueExpired).status, metadata });
  }
}

function continuedState({ revision }: ContinueToken): ReadState {
  return revision === 'newest' ? { kind: 'newest' } : { kind: 'exactly', revision };
}

/** The first `limit` objects that match; 0: all of them. As upstream, a full page is continued even if nothing after it matches. */
function pageOf(objects: readonly CachedObject[], filter: ObjectFilter, limit: number): ObjectPage {
  const matching = filter.everything ? objects : firstMatching(objects, filter, limit);
  if (limit <= 0 || matching.length < limit || matching[limit - 1] === objects.at(-1))
    return { objects: matching, more: false };
  return { objects: matching.slice(0, limit), more: true, remaining: matching.length - limit };
}

/** Looks no further than the page's end, or reading all pages would take quadratic time. */
function firstMatching(objects: readonly CachedObject[], filter: ObjectFilter, limit: number): CachedObject[] {
  const matching: CachedObject[] = [];
  for (const object of objects) if (filter.matches(object) && matching.push(object) === limit) break;
  return matching;
}

function metadataOf({ objects, more, remaining }: ObjectPage, filter: ObjectFilter, revision: number): ListMetadata {
  const resourceVersion = String(revision);
  const last = objects[objects.length - 1];
  const sharded = filter.shard && { shardInfo: { selector: String(filter.shard) } };
  if (!more || last === undefined) return { resourceVersion, ...sharded };
  const next = encodeContinue({ revision, from: `${last.key}\0` }, filter.prefix);
  // How many of the objects behind match a selector is not known without reading them all: upstream never tells.
  const counted = filter.everything && remaining !== undefined;
  return { resourceVersion, continue: next, ...(counted && { remainingItemCount: remaining }), ...sharded };
}

/** The objects that the path and the selectors of a request speak of. Throws `BadRequest` for a selector that is none. */
export function filterOf({ stored, info, target, request }: ResourceContext): ObjectFilter {
  const shardText = request.query.get('shardSelector');
  const shard = shardText && releaseOf(info).has('ShardedListAndWatch') ? ShardSelector.parse(shardText) : undefined;
  return readingSelectors(releaseOf(info), () => {
    const labels = parseLabelSelector(request.query.get('labelSelector') ?? '');
    const fields = parseFieldSelector(fieldSelectorOf(request.query, target.name));
    requireSupportedFields(info, fields);
    // The stored object has the fields of both groups of events, each under its own names.
    const named = info.custom ? stored : info;
    return new ObjectFilter(named, storagePrefix(stored, target.namespace), labels, fields, shard);
  });
}

/** A watch of one object is a watch of the collection with a selector, which may be given as well. */
function fieldSelectorOf(query: URLSearchParams, name: string): string {
  const selector = query.get('fieldSelector') ?? '';
  if (name === '') return selector;
  if (selector !== '' && parseFieldSelector(selector).exact('metadata.name') !== name) {
    throw badRequest("fieldSelector metadata.name doesn't match requested name");
  }
  return selector === '' ? `metadata.name=${name}` : selector;
}
