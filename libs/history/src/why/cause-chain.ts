import { type Change, refText } from '../history.ts';
import { type CauseGraph, isRestoreWrite, isUserRequest } from './cause-graph.ts';

/** Writes that one search reads. */
const readMax = 20_000;
/** A run's trigger says why it happened then, what it built on only how its object came to be. */
const costs = { trigger: 1, base: 50 };
const triggerChainMax = 40;

interface Way {
  readonly change: Change;
  readonly cost: number;
  /** Towards the write in question. */
  readonly next: Way | undefined;
}

/** The cheapest way from the newest user request or restore behind `last` to it, by triggers alone if there is one. Oldest first; `undefined` where none is found. */
export async function chainFromUser(graph: CauseGraph, last: Change): Promise<Change[] | undefined> {
  return (await search(graph, last, 'triggers')) ?? search(graph, last, 'all');
}

async function search(graph: CauseGraph, last: Change, links: 'triggers' | 'all'): Promise<Change[] | undefined> {
  const open = new Map<number, Way>([[last.revision, { change: last, cost: 0, next: undefined }]]);
  // Links lead to lower revisions, so the highest open one has its final cost, and the first request found is the newest.
  for (let way = takeNewest(open); way !== undefined && graph.size < readMax; way = takeNewest(open)) {
    if (isUserRequest(way.change.cause) || isRestoreWrite(way.change.cause)) return changesOf(way);
    const reach = (changes: readonly Change[], cost: number): void => {
      for (const change of changes)
        if (cost < (open.get(change.revision)?.cost ?? Number.POSITIVE_INFINITY))
          open.set(change.revision, { change, cost, next: way });
    };
    reach(await graph.triggersOf(way.change), way.cost + costs.trigger);
    if (links === 'all') reach(await graph.basesOf(way.change), way.cost + costs.base);
  }
  return undefined;
}

/** `last` and the newest trigger of each write before it, oldest first. It stops before a revision in `known`. */
export async function chainOfTriggers(graph: CauseGraph, last: Change, known: ReadonlySet<number>): Promise<Change[]> {
  const chain = [last];
  for (let change = last; chain.length < triggerChainMax; chain.unshift(change)) {
    const [trigger] = await graph.triggersOf(change);
    if (trigger === undefined || known.has(trigger.revision)) break;
    change = trigger;
  }
  return chain;
}

/** What else led to a write of the chain: the newest trigger that is about no object of the chain, and its own triggers. Oldest first, and added to `known`. */
export async function sideChain(
  graph: CauseGraph,
  change: Change,
  chain: readonly Change[],
  known: Set<number>,
): Promise<Change[]> {
  // Changes that only happened to share a run with the chain's are noise. Those that a timer waited out are not.
  if (!change.cause?.delayedBy && change.cause?.triggers.some((revision) => known.has(revision))) return [];
  const objects = new Set(chain.map(refText));
  const trigger = (await graph.triggersOf(change)).find(
    (one) => !objects.has(refText(one)) && !known.has(one.revision),
  );
  const side = trigger === undefined ? [] : await chainOfTriggers(graph, trigger, known);
  for (const { revision } of side) known.add(revision);
  return side;
}

function takeNewest(open: Map<number, Way>): Way | undefined {
  let newest = 0;
  for (const revision of open.keys()) newest = Math.max(newest, revision);
  const way = open.get(newest);
  open.delete(newest);
  return way;
}

function changesOf(first: Way): Change[] {
  const changes: Change[] = [];
  for (let way: Way | undefined = first; way !== undefined; way = way.next) changes.push(way.change);
  return changes;
}
