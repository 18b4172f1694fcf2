/** A server of a cluster may have an event only in its stream's Raft log: from 2.15 on, it syncs only that, and a follower applies entries later. */

import { streamKeyOf, streamSubjects } from '@orrery/bus';
import type { Disk } from '@orrery/runtime';
import { BlockDirectory, listStored, readStoredFile } from './block-directory.ts';
import { decodeS2 } from './decode-s2.ts';
import {
  blockChecksum,
  dataOf,
  encodeBlock,
  erasedRecord,
  eventRecord,
  type StoredFields,
  sequenceOf,
  timeOf,
} from './message-block.ts';
import { blocksPath, raftGroups } from './store-paths.ts';
import { StreamFiles } from './stream-files.ts';

/** Of nats-server's `appendEntry`: the leader, the term, the commit index, and the previous term and index. */
const appendHeaderBytes = 40;
const normalEntry = 0;
const [messageOperation, compressedMessageOperation] = [4, 14];

/**
 * Appends to a stream's blocks the events that follow them in its Raft log, committed or not. For a server that does not run, and will never be part of
 * that cluster again. It can be repeated.
 */
export async function applyRaftLogs(disk: Disk, stream: string): Promise<void> {
  for (const group of (await listStored(disk, raftGroups)).filter((name) => name.startsWith('S-'))) {
    const logged = await eventsIn(disk, group, streamSubjects.event(streamKeyOf(stream), ''));
    if (logged.length === 0) continue;
    const files = new StreamFiles(disk, stream);
    const { last } = await files.scan();
    const [newest] = await files.recordsFrom(last);
    const records = recordsAfter(logged, last, newest && timeOf(newest));
    if (records.length > 0) await append(disk, stream, records);
  }
}

/** `time`: of the event `last`, unless that has been deleted. */
function recordsAfter(logged: readonly StoredFields[], last: number, time: bigint | undefined): Buffer[] {
  // The log also counts the events that the stream has rejected, so its sequences may be too high. Times are the same in both.
  const lastAt = logged.findLastIndex((event) => event.time === time);
  const events = logged.slice(lastAt + 1).filter(({ sequence }) => sequence > last);
  const [next] = events;
  if (!next) return [];
  const first = lastAt >= 0 ? last + 1 : next.sequence;
  const gap = Array.from({ length: last > 0 ? first - last - 1 : 0 }, (_, at) =>
    erasedRecord(last + 1 + at, next.time),
  );
  return [...gap, ...events.map((event, at) => eventRecord({ ...event, sequence: first + at }))];
}

async function append(disk: Disk, stream: string, records: readonly Buffer[]): Promise<void> {
  const blocks = new BlockDirectory(disk, blocksPath(stream), stream);
  const block = (await blocks.numbers()).at(-1) ?? 1;
  const path = `${blocks.path}/${block}.blk`;
  const { interruption, damagedAt } = await blocks.read(block);
  const stored = (await readStoredFile(disk, path)).subarray(0, interruption && damagedAt);
  await disk.writeFile(path, Buffer.concat([stored, encodeBlock(records, blockChecksum(stream, block))]));
}

/** Empty for the group of another stream. */
async function eventsIn(disk: Disk, group: string, subjectPrefix: string): Promise<StoredFields[]> {
  const blocks = new BlockDirectory(disk, `${raftGroups}/${group}/msgs`, group);
  const byIndex = new Map<number, StoredFields[]>();
  for (const block of await blocks.numbers()) {
    for (const { bytes } of (await blocks.read(block)).records.filter(({ isDeletion }) => !isDeletion)) {
      const events = entriesOf(dataOf(bytes)).flatMap(messagesOf);
      if (events.some(({ subject }) => !subject.toString().startsWith(subjectPrefix))) return [];
      // A new leader's entry replaces an earlier one.
      byIndex.set(sequenceOf(bytes), events);
    }
  }
  return [...byIndex].sort(([a], [b]) => a - b).flatMap(([, events]) => events);
}

function entriesOf(appendEntry: Buffer): Buffer[] {
  const fields = new Fields(appendEntry.subarray(appendHeaderBytes + 2));
  return Array.from({ length: appendEntry.readUInt16LE(appendHeaderBytes) }, () => fields.next(4));
}

/** None for other entries, such as purges. */
function messagesOf(entry: Buffer): StoredFields[] {
  const [type, operation] = entry;
  if (type !== normalEntry || (operation !== messageOperation && operation !== compressedMessageOperation)) return [];
  const message = operation === messageOperation ? entry.subarray(2) : decodeS2(entry.subarray(2));
  const fields = new Fields(message.subarray(16));
  const [subject, _reply, headers, data] = [fields.next(2), fields.next(2), fields.next(2), fields.next(4)];
  return [{ sequence: message.readUIntLE(0, 6) + 1, time: message.readBigInt64LE(8), subject, headers, data }];
}

/** Reads fields that follow their lengths. */
class Fields {
  constructor(private rest: Buffer) {}

  next(lengthBytes: number): Buffer {
    const end = lengthBytes + this.rest.readUIntLE(0, lengthBytes);
    const field = this.rest.subarray(lengthBytes, end);
    this.rest = this.rest.subarray(end);
    return field;
  }
}
