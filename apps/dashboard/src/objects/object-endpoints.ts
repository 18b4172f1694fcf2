import { type ApiObject, Namespace } from '@orrery/api/objects';
import type { History } from '@orrery/history';
import type { Milliseconds } from '@orrery/runtime';
import {
  apiOf,
  type Context,
  call,
  count,
  type FeedContext,
  Frames,
  feed,
  flag,
  historyOf,
  listOf,
  moment,
  objectRef,
  oneOf,
  optional,
  poll,
  type Session,
  segment,
  text,
} from '../endpoint/index.ts';
import { remove, restart, scale } from './editing/actions.ts';
import { cordon, drainRound } from './editing/drain.ts';
import { editObject } from './editing/edit-object.ts';
import { pastObject, watchObject } from './object-state.ts';
import { findOwners, type OwnerSource } from './owners/find-owners.ts';
import { badRequest, outcomeOf } from './problem.ts';
import type { Kind, ListWindow, ObjectState, OwnerTree, SearchResult } from './protocol.ts';
import { type ApplicationGraph, applicationGraph } from './relations/application-graph.ts';
import { type RelatedPods, relatedPods } from './relations/related-pods.ts';
import { searchKinds } from './search.ts';
import { deniedKinds } from './sources/denied-kinds.ts';
import { LiveObjects } from './sources/live-objects.ts';
import { type PastMoment, PastObjects } from './sources/past-objects.ts';
import { versionsOf } from './versions.ts';

function objectName(value: unknown, name: string): string {
  if (value === '') throw badRequest(`${name} must not be empty`);
  return segment(value, name);
}

const graphQuery = { namespace: segment, marked: optional(listOf(text)) };
const address = { kind: text, namespace: segment, name: objectName };
const listQuery = {
  kind: text,
  namespace: segment,
  search: text,
  sort: text,
  tone: optional(oneOf('ok', 'busy', 'bad', 'done', 'none')),
  system: optional(flag),
  about: optional(text),
  offset: count,
  count,
};

const kindsIntervalMs = 3000;
const slowFrameMs = 250;
const ageIntervalMs = 1000;
const namespacesMax = 2000;

/** Each view has a feed for the present, and a call for a revision. */
export const objectEndpoints = {
  'objects.kinds': feed({}, (_, context: FeedContext<Kind[]>) =>
    poll(context, kindsIntervalMs, () => liveOf(context).kinds()),
  ),
  'objects.kindsAt': call({ at: count }, ({ at }, context) => past(context, at, (then) => then.kinds())),

  'objects.deniedKinds': call({ namespace: segment }, async ({ namespace }, context) =>
    deniedKinds(apiOf(context).client, await liveOf(context).kinds(), namespace),
  ),

  /** `null` for a user who may not list them. */
  'objects.namespaces': feed({}, async (_, context: FeedContext<string[] | null>) => {
    const frames = new Frames(context, slowFrameMs);
    const store = await liveOf(context).rows(Namespace.resource, '', frames.changed, context.signal);
    await frames.run(() =>
      store.problem?.reason === 'forbidden' ? null : store.loading ? undefined : namesOf(store.all()),
    );
  }),
  'objects.namespacesAt': call({ at: count }, ({ at }, context) =>
    past(
      context,
      at,
      async (then): Promise<string[] | null> => namesOf((await then.rows(Namespace.resource, '')).all()),
    ),
  ),

  'objects.list': feed(listQuery, (query, context: FeedContext<ListWindow>) =>
    show(context, undefined, async (changed) => {
      const store = await liveOf(context).rows(query.kind, query.namespace, changed, context.signal);
      return () => store.window(query, context.host.clock.now());
    }),
  ),
  'objects.listAt': call({ ...listQuery, at: count }, (query, context) =>
    past(context, query.at, async (then) => (await then.rows(query.kind, query.namespace)).window(query, then.nowMs)),
  ),

  'objects.search': feed({ search: text, namespace: segment }, (input, context: FeedContext<SearchResult>) =>
    show(context, slowFrameMs, (changed) => searchKinds(input, liveSource(context, changed))),
  ),
  'objects.searchAt': call({ search: text, namespace: segment, at: count }, (input, context) =>
    past(context, input.at, async (then) => (await searchKinds(input, then))()),
  ),

  'objects.object': feed(address, (input, context: FeedContext<ObjectState>) =>
    show(context, undefined, (changed) => watchObject(input, { ...context, live: liveOf(context), changed })),
  ),
  'objects.objectAt': call({ ...address, at: count }, (input, context) =>
    past(context, input.at, (then) => pastObject(then, input)),
  ),

  'objects.tree': feed(address, (input, context: FeedContext<OwnerTree>) =>
    show(context, slowFrameMs, (changed) => findOwners(input, liveSource(context, changed))),
  ),
  'objects.treeAt': call({ ...address, at: count }, (input, context) =>
    past(context, input.at, async (then) => (await findOwners(input, then))()),
  ),

  'objects.pods': feed(address, (input, context: FeedContext<RelatedPods>) =>
    show(context, slowFrameMs, (changed) => relatedPods(input, liveSource(context, changed))),
  ),
  'objects.podsAt': call({ ...address, at: count }, (input, context) =>
    past(context, input.at, async (then) => (await relatedPods(input, then))()),
  ),

  'objects.graph': feed(graphQuery, ({ namespace, marked }, context: FeedContext<ApplicationGraph>) =>
    show(context, slowFrameMs, (changed) => applicationGraph(namespace, liveSource(context, changed), marked)),
  ),
  'objects.graphAt': call({ ...graphQuery, at: count }, ({ namespace, marked, at }, context) =>
    past(context, at, async (then) => (await applicationGraph(namespace, then, marked))()),
  ),

  'objects.versions': call({ ...objectRef, at: moment }, ({ at, ...ref }, context) =>
    versionsOf(historyOf(context), ref, at === 'live' ? undefined : at),
  ),

  'objects.edit': call(
    { ...address, original: text, edited: text, overrides: optional(listOf(text)), dryRun: flag },
    (request, context) =>
      outcomeOf(async () => editObject(apiOf(context).client, await kindOf(request, context), request)),
  ),
  'objects.scale': call({ ...address, replicas: count }, async (input, context) =>
    scale(apiOf(context).client, await kindOf(input, context), input, input.replicas),
  ),
  'objects.restart': call(address, async (input, context) =>
    restart(apiOf(context).client, await kindOf(input, context), input, context.host.clock.now()),
  ),
  'objects.cordon': call({ name: objectName, unschedulable: flag }, ({ name, unschedulable }, context) =>
    cordon(apiOf(context).client, name, unschedulable),
  ),
  'objects.drain': call(
    { name: objectName, force: flag, deleteEmptyDirData: flag, uids: optional(listOf(text)) },
    (request, context) => drainRound(apiOf(context), request, context.signal),
  ),
  'objects.delete': call({ ...address, uid: text }, async (input, context) =>
    remove(apiOf(context).client, await kindOf(input, context), input, input.uid),
  ),
};

const liveBySession = new WeakMap<Session, LiveObjects>();
const pastByHistory = new WeakMap<History, PastObjects>();

function liveOf(context: Context): LiveObjects {
  const { session, host } = context;
  const known = liveBySession.get(session);
  if (known) return known;
  const live = new LiveObjects(apiOf(context), host);
  liveBySession.set(session, live);
  session.signal.addEventListener('abort', () => live.close(), { once: true });
  return live;
}

function liveSource(context: Context, changed: () => void): OwnerSource {
  const live = liveOf(context);
  return {
    nowMs: context.host.clock.now(),
    kinds: () => live.kinds(),
    get: (kind, namespace, name) => live.api.get<ApiObject>(kind, { namespace, name }),
    rows: (kind, namespace) => live.rows(kind, namespace, changed, context.signal),
  };
}

function kindOf({ kind }: { readonly kind: string }, context: Context): Promise<Kind> {
  return liveOf(context).kind(kind);
}

function past<T>(context: Context, revision: number, read: (then: PastMoment) => Promise<T>): Promise<T> {
  const history = historyOf(context);
  const objects = pastByHistory.getOrInsertComputed(history, () => new PastObjects(history, context.host.timers));
  return objects.at(revision, context.session.signal, read);
}

function namesOf(rows: Iterable<{ readonly name: string }>): string[] {
  return Array.from(rows, ({ name }) => name)
    .sort()
    .slice(0, namespacesMax);
}

/** Sends a view when it has changed, by a write or because its ages have advanced. */
async function show<Message>(
  context: FeedContext<Message>,
  frameMs: Milliseconds | undefined,
  open: (changed: () => void) => Promise<() => Message | undefined>,
): Promise<void> {
  const frames = new Frames(context, frameMs);
  const render = await open(frames.changed);
  const ages = context.host.timers.every(ageIntervalMs, frames.changed);
  let last: string | undefined;
  try {
    await frames.run(() => {
      const message = render();
      const [before, json] = [last, JSON.stringify(message)];
      last = json;
      return json === before ? undefined : message;
    });
  } finally {
    ages.cancel();
  }
}
