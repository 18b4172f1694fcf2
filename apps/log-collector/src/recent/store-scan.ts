import { compareLines } from '@orrery/log-search';
import { logsv1 } from '@orrery/proto';
import type { Timers } from '@orrery/runtime';
import type { Block } from './block.ts';
import type { LineFilter } from './line-filter.ts';
import type { RecentStore } from './recent-store.ts';
import type { Rewinds } from './rewinds.ts';

/** Of the messages in a search's result; older lines give way. */
const resultLengthMax = 4 * 1024 * 1024;
/** Between two turns of the event loop, which the whole cluster may share. */
const sliceSteps = 500_000;

interface Match {
  readonly id: string;
  readonly line: logsv1.Line;
}

/** One query's reading of the store. */
export class StoreScan {
  private steps = 0;

  constructor(
    private readonly store: RecentStore,
    private readonly filter: LineFilter,
    private readonly timers: Timers,
    private readonly signal: AbortSignal,
    private readonly rewinds?: Rewinds,
  ) {}

  /** The newest `limit` matches. Lines arrive out of time order across containers, so only what is known to be older is skipped. */
  async newest(limit: number, since: string): Promise<logsv1.Batch> {
    const segments = await this.store.segments();
    const position = segments.at(-1)?.end ?? 0;
    let found: Match[] = [];
    /** Set once matches were left out: nothing before it can be in the result. */
    let floor = '';
    let hasMore = false;
    for (const segment of limit > 0 ? segments.reverse() : []) {
      if (this.signal.aborted) break;
      if (segment.last !== undefined && (segment.last < floor || segment.last < since)) continue;
      const end = Math.min(segment.end, position);
      const blocks = (await this.store.read(segment, segment.start, end)) ?? [];
      const times = blocks.map(({ last }) => last).sort();
      if (end === segment.end) segment.last = times.at(-1);
      const all = inOrder([...(await this.matchesIn(blocks.filter(({ last }) => last >= floor))), ...found]);
      found = newestOf(all, limit);
      hasMore ||= found.length < all.length;
      if (hasMore && !found[0]?.line.rewound) floor = found[0]?.line.time ?? '';
    }
    return batchOf(found, { position, hasMore });
  }

  /** The matches behind `after` as they are stored, until the signal aborts. */
  async *follow(after: number): AsyncGenerator<logsv1.Batch> {
    await this.store.segments();
    // A position beyond the end is from a store that has been deleted since.
    for (let position = after > this.store.end ? 0 : after; !this.signal.aborted;) {
      const segment = (await this.store.segments()).find(({ end }) => end > position);
      if (segment) {
        const { start, end } = segment;
        const blocks = await this.store.read(segment, Math.max(start, position), end);
        const hasGap = start > position || blocks === undefined;
        const found = inOrder(await this.matchesIn(blocks ?? []));
        position = end;
        if (this.signal.aborted) return;
        // An empty batch too: the follower resumes from its position.
        yield batchOf(found, { position, hasGap });
      }
      await this.store.grown(position, this.signal);
    }
  }

  private async matchesIn(blocks: readonly Block[]): Promise<Match[]> {
    const found: Match[] = [];
    for (const block of blocks.filter(this.filter.admits)) {
      const { namespace, pod, podUid, container, restartCount, labels, service = '' } = block.source;
      const limit = this.rewinds?.limitAt(block.position);
      for (const entry of block.entries()) {
        const [time, isStderr, message, id] = entry;
        if (this.filter.matches(entry)) {
          const origin = { namespace, pod, podUid, container, restartCount, labels, service };
          const rewound = limit !== undefined && time > limit;
          found.push({ id, line: { time, rewound, isStderr: isStderr === 1, message, ...origin } });
        }
        this.steps += (message.length + 1) * this.filter.cost;
        if (this.steps < sliceSteps) continue;
        this.steps = 0;
        await new Promise<void>((resolve) => this.timers.soon(resolve));
        if (this.signal.aborted) return [];
      }
    }
    return found;
  }
}

/** By `compareLines`, then by arrival. A line that was delivered again after a crash counts once. */
function inOrder(matches: Match[]): Match[] {
  const unique = [...new Map(matches.map((match) => [match.id, match])).values()];
  return unique.sort((a, b) => compareLines(a.line, b.line));
}

function newestOf(matches: readonly Match[], limit: number): Match[] {
  let [from, length] = [matches.length, 0];
  while (from > 0 && matches.length - from < limit && length < resultLengthMax)
    length += matches[--from]?.line.message.length ?? 0;
  return matches.slice(from);
}

function batchOf(matches: readonly Match[], rest: Partial<logsv1.Batch>): logsv1.Batch {
  return { ...logsv1.Batch.fromPartial(rest), lines: matches.map(({ line }) => line) };
}
