import { BoundedMap, type Clock, type Milliseconds, orElse } from '@orrery/runtime';
import { codeOf, codes, flags, ttlOffsets } from '../messages/message-layout.ts';
import type { Query } from '../messages/query.ts';

interface Entry {
  readonly reply: Uint8Array;
  readonly offsets: readonly number[];
  readonly expiresAt: Milliseconds;
}

/** The oldest entry makes room for a new one. */
const entriesMax = 4096;
/** Of query and reply together; longer ones are not kept. */
const entryBytesMax = 2048;
const secondsMax = 30;

/** Replies of other servers, each for as long as its shortest-lived record holds. */
export class ReplyCache {
  private readonly entries = new BoundedMap<string, Entry>(entriesMax);

  constructor(private readonly clock: Clock) {}

  /** A copy of the reply, whose records tell the time that is left. */
  get(query: Query): Buffer | undefined {
    const entry = this.entries.get(keyOf(query));
    const secondsLeft = Math.floor(((entry?.expiresAt ?? 0) - this.clock.now()) / 1000);
    if (entry === undefined || secondsLeft <= 0) return undefined;
    const reply = Buffer.from(entry.reply);
    for (const offset of entry.offsets) reply.writeUInt32BE(secondsLeft, offset);
    return reply;
  }

  put(query: Query, reply: Buffer): void {
    const isFinal =
      [codes.noError, codes.noSuchName].includes(codeOf(reply)) && !(reply.readUInt16BE(2) & flags.truncated);
    const offsets = isFinal && query.message.length + reply.length <= entryBytesMax ? readableOffsets(reply) : [];
    if (offsets.length === 0) return;
    const seconds = Math.min(secondsMax, ...offsets.map((offset) => reply.readUInt32BE(offset)));
    const key = keyOf(query);
    this.entries.set(key, { reply: new Uint8Array(reply), offsets, expiresAt: this.clock.now() + seconds * 1000 });
  }
}

/** All of a query but its id: flags and options change the reply. */
function keyOf({ transport, message }: Query): string {
  return transport + message.toString('latin1', 2);
}

function readableOffsets(reply: Buffer): number[] {
  return orElse(() => ttlOffsets(reply), []);
}
