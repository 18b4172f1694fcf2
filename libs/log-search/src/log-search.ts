import { type ApiObject, Node, type ResourceType } from '@orrery/api/objects';
import { type Bus, isUnanswered, NoResponderError, RemoteError, type Subjects } from '@orrery/bus';
import { encodeMessage, logsv1 } from '@orrery/proto';
import {
  backoffDelay,
  errorMessage,
  forEachBounded,
  type Host,
  type Milliseconds,
  sleepOrStop,
  type Timers,
} from '@orrery/runtime';
import { inOrder, type LogLine, type LogPage, lineOf } from './log-page.ts';
import { type LogQuery, LogQueryError, requestOf } from './log-query.ts';

const nodesAtOnceMax = 16;
/** A collector at work says so every two seconds. */
const silenceMaxMs: Milliseconds = 5_000;
const nodeListTimeoutMs: Milliseconds = 3_000;
const nodeListIntervalMs: Milliseconds = 10_000;
const retries = { initialMs: 250, maxMs: 5_000 };

interface NodeLister {
  list(type: ResourceType<Node>): Promise<{ readonly items: readonly ApiObject[] }>;
}

/** The planned nodes and the API's. Logs matter most when the API is down, so its failure leaves the planned ones. */
export async function nodesToSearch(api: NodeLister, planned: readonly string[], timers: Timers): Promise<string[]> {
  const done = new AbortController();
  const listed = api.list(Node).catch((error: unknown) => {
    if (planned.length === 0) throw error;
  });
  const late = planned.length > 0 ? [sleepOrStop(timers, nodeListTimeoutMs, done.signal)] : [];
  const list = await Promise.race([listed, ...late]).finally(() => done.abort());
  return [...new Set([...planned, ...(list?.items ?? []).map(({ metadata }) => metadata.name)])].sort();
}

export interface LogSearchParts {
  readonly bus: Pick<Bus, 'requestMany'>;
  readonly subjects: Subjects;
  readonly host: Pick<Host, 'clock' | 'timers'>;
  nodes(): Promise<readonly string[]>;
  /** The batches of a node on another host, whose failures say why; `undefined` for a node on the bus. */
  elsewhere?(node: string, query: Uint8Array, signal: AbortSignal): AsyncIterable<Uint8Array> | undefined;
}

/** The way to another host has failed. */
class RelayError extends Error {}

/** What is known of the nodes during one search. */
interface Progress {
  readonly positions: Map<string, number>;
  readonly problems: Map<string, string>;
}

/** The recent logs of all nodes. Both methods reject with `LogQueryError`; a node that fails is listed in the page. */
export class LogSearch {
  constructor(private readonly parts: LogSearchParts) {}

  async search(query: LogQuery, signal: AbortSignal = new AbortController().signal): Promise<LogPage> {
    const request = requestOf(query, this.parts.host.clock.now());
    return this.firstPage(await this.nodesOf(query), request, newProgress(), signal);
  }

  /** Calls `onPage` with the result of `search`, then with new lines and whenever a node fails or is back, until `signal` aborts. */
  async follow(query: LogQuery, signal: AbortSignal, onPage: (page: LogPage) => unknown): Promise<void> {
    const { clock, timers } = this.parts.host;
    const [request, progress] = [requestOf(query, clock.now()), newProgress()];
    let nodes = await this.nodesOf(query);
    const first = await this.firstPage(nodes, request, progress, signal);
    if (signal.aborted) return;
    await onPage(first);
    const failure = new AbortController();
    const running = AbortSignal.any([signal, failure.signal]);
    const followed = new Map<string, AbortController>();
    while (!running.aborted) {
      for (const node of nodes.filter((name) => !followed.has(name))) {
        const removal = new AbortController();
        followed.set(node, removal);
        this.followNode(node, request, progress, AbortSignal.any([running, removal.signal]), onPage).catch((error) =>
          failure.abort(error),
        );
      }
      await sleepOrStop(timers, nodeListIntervalMs, running);
      if (!running.aborted) nodes = await this.nodesOf(query).catch(() => nodes);
      for (const [node, removal] of followed) {
        if (nodes.includes(node)) continue;
        removal.abort();
        for (const map of [followed, progress.positions, progress.problems]) map.delete(node);
      }
    }
    if (failure.signal.aborted) throw failure.signal.reason;
  }

  private async nodesOf({ node }: LogQuery): Promise<readonly string[]> {
    const nodes = await this.parts.nodes();
    if (!node) return nodes;
    if (!nodes.includes(node)) throw new LogQueryError(`there is no node ${JSON.stringify(node)}`);
    return [node];
  }

  private async firstPage(
    nodes: readonly string[],
    request: logsv1.Query,
    progress: Progress,
    signal: AbortSignal,
  ): Promise<LogPage> {
    let [lines, hasMore] = [[] as LogLine[], false];
    await forEachBounded(nodes, nodesAtOnceMax, async (node) => {
      try {
        for await (const batch of this.batchesOf(node, request, signal)) {
          const all = inOrder([...lines, ...batch.lines.map((line) => lineOf(node, line))]);
          lines = all.slice(Math.max(0, all.length - request.limit));
          hasMore ||= batch.hasMore || all.length > lines.length;
          progress.positions.set(node, batch.position);
        }
      } catch (error) {
        if (!signal.aborted) progress.problems.set(node, searchFailureOf(error));
      }
    });
    return pageOf(lines, hasMore, progress);
  }

  /** Goes on where it was when a collector comes back. */
  private async followNode(
    node: string,
    request: logsv1.Query,
    progress: Progress,
    signal: AbortSignal,
    onPage: (page: LogPage) => unknown,
  ): Promise<void> {
    for (let failures = 0; !signal.aborted; failures++) {
      const after = progress.positions.get(node);
      try {
        for await (const batch of this.batchesOf(node, { ...request, follow: true, after }, signal)) {
          failures = 0;
          progress.positions.set(node, batch.position);
          const lines = batch.lines.map((line) => lineOf(node, line));
          if (progress.problems.delete(node) || lines.length > 0 || batch.hasGap)
            await onPage(pageOf(lines, batch.hasGap, progress));
        }
      } catch (error) {
        if (signal.aborted) return;
        const isNew = !progress.problems.has(node);
        progress.problems.set(node, searchFailureOf(error));
        if (isNew) await onPage(pageOf([], false, progress));
      }
      await sleepOrStop(this.parts.host.timers, backoffDelay(retries, failures), signal);
    }
  }

  private async *batchesOf(node: string, request: logsv1.Query, signal: AbortSignal): AsyncGenerator<logsv1.Batch> {
    const { bus, subjects } = this.parts;
    const options = { signal, timeoutMs: silenceMaxMs };
    const query = encodeMessage(logsv1.Query, request);
    const relayed = this.parts.elsewhere?.(node, query, signal);
    try {
      for await (const data of relayed ?? bus.requestMany(subjects.logs(node), query, options)) {
        const batch = logsv1.Batch.decode(data);
        if (batch.invalid) throw new LogQueryError(batch.invalid);
        yield batch;
      }
    } catch (cause) {
      if (!relayed || cause instanceof LogQueryError) throw cause;
      throw new RelayError(cause instanceof RemoteError ? cause.remoteMessage : errorMessage(cause), { cause });
    }
  }
}

function newProgress(): Progress {
  return { positions: new Map(), problems: new Map() };
}

function pageOf(lines: LogLine[], hasMore: boolean, { problems }: Progress): LogPage {
  const unavailable = [...problems.keys()].sort().map((node) => ({ node, reason: problems.get(node) ?? '' }));
  return { lines, hasMore, unavailable };
}

/** Throws what is no failure of a node. */
export function searchFailureOf(error: unknown): string {
  if (error instanceof RelayError) return error.message;
  if (error instanceof NoResponderError) return 'no log collector serves searches there';
  if (error instanceof RemoteError) return `the log collector failed: ${error.remoteMessage}`;
  if (isUnanswered(error)) return 'the log collector did not respond';
  throw error;
}
