import type { EventStreamInfo } from './nats-stream-state.ts';

/** What nats-server stores with an event, beside its subject, headers and data. */
const recordBytes = 50;
/** Left free for the events of other producers that are on their way: this much, or an eighth of a small stream. */
const reserveBytesMax = 1024 * 1024;

interface Fill {
  readonly bytes: number;
  readonly bytesMax: number;
  readonly last: number;
}

/** Before 2.10.7, nats-server takes an event that nearly fits, and then removes the oldest one, acknowledged or not. */
export function canOverflow(serverVersion: string): boolean {
  return /^2\.(9\.|10\.[0-6]\b)/.test(serverVersion);
}

/** Keeps the streams of such a server below their limits. A stream is read only when it is nearly full, or another producer has written to it. */
export class OverflowGuard {
  /** By the name of the stream. */
  private readonly fills = new Map<string, Fill>();

  /** Resolves with the result of `publish`, a sequence, or with `undefined` where the stream is full. */
  async ifFits(
    stream: string,
    messageBytes: number,
    read: () => Promise<EventStreamInfo | undefined>,
    publish: () => Promise<number | undefined>,
  ): Promise<number | undefined> {
    const size = messageBytes + recordBytes;
    const known = this.fills.get(stream);
    this.fills.delete(stream);
    const fill = known && fits(known, size) ? known : fillOf(await read());
    if (fill && !fits(fill, size)) return undefined;
    const sequence = await publish();
    if (fill && sequence === fill.last + 1)
      this.fills.set(stream, { ...fill, bytes: fill.bytes + size, last: sequence });
    return sequence;
  }
}

function fillOf(info: EventStreamInfo | undefined): Fill | undefined {
  const bytesMax = Number(info?.config.max_bytes);
  return info && bytesMax > 0 ? { bytes: info.state.bytes, bytesMax, last: info.state.last_seq } : undefined;
}

function fits({ bytes, bytesMax }: Fill, size: number): boolean {
  return bytes + Math.max(size, Math.min(reserveBytesMax, bytesMax / 8)) <= bytesMax;
}
