import type { Change } from '../history.ts';
import { type CauseGraph, isUserRequest } from './cause-graph.ts';

/** Writes that one search reads. */
const readMax = 20_000;
/** A run's trigger says why it happened then, its subject only what it was about. */
const costs = { trigger: 1, subject: 50 };
const triggerChainMax = 40;

interface Way {
  readonly change: Change;
  readonly cost: number;
  /** Towards the write in question. */
  readonly next: Way | undefined;
}

/** The cheapest way from the newest user request behind `last` to it, by triggers alone if there is one. Oldest first; `undefined` where none is found. */
export async function chainFromUser(graph: CauseGraph, last: Change): Promise<Change[] | undefined> {
  return (await search(graph, last, 'triggers')) ?? search(graph, last, 'all');
}

async function search(graph: CauseGraph, last: Change, links: 'triggers' | 'all'): Promise<Change[] | undefined> {
  const open = new Map<number, Way>([[last.revision, { change: last, cost: 0, next: undefined }]]);
  // Links lead to lower revisions, so the highest open one has its final cost, and the first request found is the newest.
  for (let way = takeNewest(open); way !== undefined && graph.size < readMax; way = takeNewest(open)) {
    if (isUserRequest(way.change.cause)) return changesOf(way);
    for (const { change, kind } of await graph.linksOf(way.change)) {
      if (kind === 'subject' && links === 'triggers') continue;
      const cost = way.cost + costs[kind];
      if (cost < (open.get(change.revision)?.cost ?? Number.POSITIVE_INFINITY))
        open.set(change.revision, { change, cost, next: way });
    }
  }
  return undefined;
}

/** `last` and the newest trigger of each write before it, oldest first. It stops before a revision in `known`. */
export async function chainOfTriggers(graph: CauseGraph, last: Change, known: ReadonlySet<number>): Promise<Change[]> {
  const chain = [last];
  for (let change = last; chain.length < triggerChainMax; chain.unshift(change)) {
    const links = await graph.linksOf(change);
    const trigger = links.find(({ kind }) => kind === 'trigger')?.change;
    if (trigger === undefined || known.has(trigger.revision)) break;
    change = trigger;
  }
  return chain;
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
