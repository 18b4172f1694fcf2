import { createHash } from 'node:crypto';
import { deadLetterSuffix } from '@orrery/bus';
import { rangesOf, type SequenceRanges, unionOf } from '../stream-files/sequence-ranges.ts';
import type { RawEvent, StreamAdmin } from './stream-admin.ts';

/** Events that are read and written at once: this many, or about so many bytes. */
const batchMax = 256;
const batchBytesMax = 4 * 1024 * 1024;
const idHeader = 'Nats-Msg-Id';

/** One server's copy of a stream. */
export interface StreamCopy {
  readonly first: number;
  readonly last: number;
  readonly bytesPerEvent: number;
  /** The sequence up to which each consumer has acknowledged all events. */
  readonly positions: ReadonlyMap<string, number>;
  eventAt(sequence: number): Promise<RawEvent | undefined>;
}

/** What the launcher has seen of a stream. */
export interface KnownStream {
  /** No new event may get this sequence, or a lower one. */
  readonly lastSequence: number;
  /** A sequence may have meant two events, so consumers get all events again, unless the copies show where that began. */
  readonly redelivers?: boolean;
  /** Sequences within the stream whose loss has been reported. */
  readonly gaps?: number;
}

/** Only dead letters are deleted one by one. */
export function hasNewGaps(stream: string, gaps: number, known: KnownStream): boolean {
  return gaps > (known.gaps ?? 0) && !stream.endsWith(deadLetterSuffix);
}

export interface MergedStream {
  readonly lastSequence: number;
  readonly gaps: number;
  /** The sequences that no copy has. */
  readonly lost: SequenceRanges;
}

type Target = Pick<StreamAdmin, 'stream' | 'store' | 'createConsumer' | 'skip'>;

/** The sequences that a merge of these copies covers. */
export function rangeOf(copies: readonly StreamCopy[], known: KnownStream): { first: number; last: number } {
  const positions = positionsOf(copies);
  const last = Math.max(known.lastSequence, ...copies.map((copy) => copy.last), ...positions.values());
  return { first: firstOf(copies, positions) ?? last + 1, last };
}

/**
 * Writes every event of any copy into an empty stream that begins with their range, at its sequence. Where copies disagree, the longest one decides, the others' events follow at
 * the end, and consumers continue from before the disagreement.
 */
export async function mergeCopies(
  unsorted: readonly StreamCopy[],
  known: KnownStream,
  target: Target,
): Promise<MergedStream> {
  const copies = unsorted.toSorted((a, b) => b.last - a.last);
  const positions = positionsOf(copies);
  const end = copies[0]?.last ?? 0;
  const { first, last } = rangeOf(copies, known);
  const size = Math.max(1, ...copies.map(({ bytesPerEvent }) => bytesPerEvent));
  const batch = Math.min(batchMax, Math.ceil(batchBytesMax / size));
  const merge = new Merge(target);
  for (let from = first; from <= last; from += batch) {
    const sequences = Array.from({ length: Math.min(batch, last - from + 1) }, (_, index) => from + index);
    const versions = await Promise.all(sequences.map((sequence) => versionsAt(copies, sequence)));
    await Promise.all(versions.map((found, index) => merge.store(from + index, found)));
  }
  const lastSequence = await merge.storeDisplaced(last);
  for (const [consumer, position] of positions) {
    await target.createConsumer(consumer);
    if (merge.hasDiverged || !known.redelivers)
      await target.skip(consumer, merge.agreed.findLastIndex((one) => one <= position) + 1);
  }
  const { gaps } = merge;
  const inside = hasNewGaps(target.stream, gaps.length, known) ? rangesOf(gaps) : [];
  return { lastSequence, gaps: gaps.length, lost: unionOf([...inside, { from: end + 1, to: last }]) };
}

class Merge {
  /** The sequences of the events before the first disagreement. */
  readonly agreed: number[] = [];
  readonly gaps: number[] = [];
  hasDiverged = false;
  private readonly stored = new Set<string>();
  private readonly displaced = new Map<string, RawEvent>();

  constructor(private readonly target: Target) {}

  store(sequence: number, [event, ...others]: readonly RawEvent[]): Promise<void> {
    if (!event) {
      this.gaps.push(sequence);
      return this.target.store(sequence, undefined);
    }
    const identity = identityOf(event);
    for (const other of others.filter((one) => identityOf(one) !== identity)) {
      this.hasDiverged = true;
      if (!this.stored.has(identityOf(other))) this.displaced.set(identityOf(other), other);
    }
    if (!this.hasDiverged) this.agreed.push(sequence);
    // JetStream would drop a repeated ID, and all later sequences would shift.
    const { [idHeader]: _, ...withoutId } = event.headers;
    const headers = this.stored.has(identity) ? withoutId : event.headers;
    this.stored.add(identity);
    this.displaced.delete(identity);
    return this.target.store(sequence, { ...event, headers });
  }

  async storeDisplaced(after: number): Promise<number> {
    let sequence = after;
    for (const event of this.displaced.values()) await this.target.store(++sequence, event);
    return sequence;
  }
}

function positionsOf(copies: readonly StreamCopy[]): Map<string, number> {
  return new Map(copies.flatMap(({ positions }) => [...positions]).sort(([, a], [, b]) => a - b));
}

/** What one copy has removed to make room stays removed, if all consumers have acknowledged it. */
function firstOf(copies: readonly StreamCopy[], positions: ReadonlyMap<string, number>): number | undefined {
  const firsts = copies.filter(({ first, last }) => 0 < first && first <= last).map(({ first }) => first);
  if (firsts.length === 0) return undefined;
  const needed = positions.size > 0 ? Math.min(...positions.values()) + 1 : 1;
  return Math.max(Math.min(...firsts), Math.min(Math.max(...firsts), needed));
}

async function versionsAt(copies: readonly StreamCopy[], sequence: number): Promise<RawEvent[]> {
  const holders = copies.filter(({ first, last }) => first <= sequence && sequence <= last);
  return (await Promise.all(holders.map((copy) => copy.eventAt(sequence)))).filter((event) => event !== undefined);
}

function identityOf({ subject, headers, data }: RawEvent): string {
  return headers[idHeader] ?? createHash('sha256').update(subject).update(data).digest('base64');
}
