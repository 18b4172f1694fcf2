import type { Transport } from '../messages/query.ts';

/** When there are as many, all are forgotten: they are quickly made again. */
const entriesMax = 8192;
/** Of query and reply together; longer ones are not kept. */
const entryBytesMax = 512;

/** Replies from the cluster's zone, by the bytes of their queries. Pods have no cache, so the same few questions come again and again. */
export class ZoneReplies {
  private readonly replies = new Map<string, string>();

  /** The reply, with the id of `message`. */
  get(message: Buffer, transport: Transport): Buffer | undefined {
    const kept = this.replies.get(keyOf(message, transport));
    if (kept === undefined) return undefined;
    const reply = Buffer.from(kept, 'latin1');
    reply.writeUInt16BE(message.readUInt16BE(0));
    return reply;
  }

  put(message: Buffer, transport: Transport, reply: Buffer): void {
    if (message.length + reply.length > entryBytesMax) return;
    if (this.replies.size >= entriesMax) this.clear();
    // As text, because a small buffer keeps its whole pool alive.
    this.replies.set(keyOf(message, transport), reply.toString('latin1'));
  }

  /** To be called at each change of a service or slice. */
  clear(): void {
    this.replies.clear();
  }
}

function keyOf(message: Buffer, transport: Transport): string {
  return transport + message.toString('latin1', 2);
}
