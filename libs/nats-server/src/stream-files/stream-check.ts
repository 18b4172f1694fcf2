import { deadLetterSuffix } from '@orrery/bus';
import { overlaps, type SequenceRange, type SequenceRanges, without } from './sequence-ranges.ts';
import type { StreamScan } from './stream-files.ts';
import { type ConsumerPosition, hasJumped } from './unchecked-files.ts';

/** One server's copy of a stream, when it was last found intact. */
export interface CheckedStream {
  readonly first: number;
  readonly last: number;
  /** By name. */
  readonly consumers: Readonly<Record<string, ConsumerPosition>>;
}

/** What is wrong with the files of a server that does not run. */
export interface Findings {
  /** Proof of damage, in words. */
  readonly damage: string | undefined;
  /** Events that it must have, and lacks. */
  readonly missing: SequenceRanges;
  /** Events that it lacks, perhaps for a good reason. It is damaged if another copy has one. */
  readonly doubtful: SequenceRanges;
  /** Where a repaired copy begins. */
  readonly first: number;
  readonly damagedConsumers: readonly string[];
}

export interface Inspection {
  readonly stream: string;
  readonly scan: StreamScan;
  readonly checked: CheckedStream | undefined;
  /** Their loss has been reported. */
  readonly lost: SequenceRanges;
  /** It was damaged while it ran, so that its consumers' positions may be past events that they never got. */
  readonly hasRunDamaged: boolean;
}

export function findingsOf({ stream, scan, checked, lost, hasRunDamaged }: Inspection): Findings {
  const distrusted = [...scan.consumers]
    .filter(([name, position]) => !position || hasJumped(position, checked?.consumers[name]))
    .map(([name]) => name);
  const damagedConsumers = distrusted.filter((name) => !isBeforeAll(scan.consumers.get(name), scan));
  const floors = [...scan.consumers].map(([name, position]) =>
    hasRunDamaged || distrusted.includes(name) ? (checked?.consumers[name]?.floor ?? 0) : (position?.floor ?? 0),
  );
  const last = Math.max(scan.last, checked?.last ?? 0);
  const first = checked?.first ?? 1;
  const oldest = scan.events[0]?.from ?? last + 1;
  // What all consumers have acknowledged may have been removed to make room.
  const head = { from: Math.max(first, floors.length > 0 ? Math.min(...floors) + 1 : 1), to: oldest - 1 };
  const rest = without([{ from: Math.max(first, oldest), to: last }], scan.events);
  // A producer makes room for an event that it then stores.
  const isHeadLost = scan.isHeadDamaged || !scan.hasBlocks || (!hasRunDamaged && scan.last <= (checked?.last ?? 0));
  const hasDeletions = isDeadLetters(stream) && !scan.damage && scan.hasBlocks;
  const isUnknown = checked === undefined && !scan.isHeadDamaged;
  const certain = isHeadLost && !isUnknown ? [head, ...rest] : rest;
  const tail = { from: scan.last + 1, to: scan.isTorn || !scan.hasBlocks ? last + 1 : last };
  return {
    damage: scan.damage,
    missing: hasDeletions ? [] : without(certain, lost),
    doubtful: without(
      hasDeletions ? [tail] : [isHeadLost ? { ...head, from: first } : head, ...rest, tail],
      scan.events,
    ),
    first,
    damagedConsumers,
  };
}

/** A purge moves a consumer there without any delivery. It can skip no stored event from there. */
function isBeforeAll(position: ConsumerPosition | undefined, { events }: StreamScan): boolean {
  if (position === undefined || position.floor !== position.delivered) return false;
  return events.every(({ from }) => from > position.delivered);
}

/** The events that a running server lacks in its files, of the range that it should have. */
export function absentEvents(stream: string, scan: StreamScan, range: SequenceRange): SequenceRanges {
  return isDeadLetters(stream) && scan.hasBlocks ? [] : without([range], scan.events);
}

/** Whether a consumer may have moved past one of these events while it could not be read. */
export function mayHaveSkipped({ scan, checked, hasRunDamaged }: Inspection, events: SequenceRanges): boolean {
  return [...scan.consumers].some(([name, position]) => {
    const before = checked?.consumers[name];
    // Passing over events up to the stream's end leaves no trace in its file.
    const reached = position ? position.delivered + 1 : Number.POSITIVE_INFINITY;
    // A copy that only lacks its newest events has lagged, or has lost power.
    const isSuspect = hasRunDamaged || !before || (position && hasJumped(position, before));
    const end = isSuspect ? reached : Math.min(reached, Math.max(scan.last, checked?.last ?? 0));
    return overlaps(events, { from: (before?.floor ?? 0) + 1, to: end });
  });
}

/** A file that has not been written since the last check, and yet says something else, is not believed. */
export function believedPositions(scan: StreamScan, checked: CheckedStream | undefined): CheckedStream['consumers'] {
  const entries = [...scan.consumers].flatMap(([name, position]) => {
    const before = checked?.consumers[name];
    const believed = position && position.deliveries !== before?.deliveries ? position : before;
    const floor = Math.min(believed?.delivered ?? 0, position?.floor ?? believed?.floor ?? 0);
    return believed ? [[name, { ...believed, floor }] as const] : [];
  });
  return Object.fromEntries(entries);
}

/** Only they are deleted one by one. */
function isDeadLetters(stream: string): boolean {
  return stream.endsWith(deadLetterSuffix);
}
