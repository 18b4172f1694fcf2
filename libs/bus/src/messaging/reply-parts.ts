/**
 * Bytes of data in one message of a reply. A longer reply travels in parts, so that it neither depends on the broker's limit nor keeps the connection
 * from other messages. With `STREAM_WINDOW` it bounds what is under way for one reader: 2 MiB.
 */
export const PART_BYTES_MAX = 64 * 1024;

export interface Part {
  readonly data: Uint8Array;
  /** Does more of the same chunk follow? */
  readonly isContinued: boolean;
}

/** `chunk` in parts of at most `bytesMax`, without a copy; an empty chunk is one empty part. */
export function* partsOf(chunk: Uint8Array, bytesMax: number): Iterable<Part> {
  // The same buffer, by which a receiver in this process finds what is attached to it.
  if (chunk.length <= bytesMax) return yield { data: chunk, isContinued: false };
  for (let from = 0; from < chunk.length; from += bytesMax) {
    const end = from + bytesMax;
    yield { data: chunk.subarray(from, end), isContinued: end < chunk.length };
  }
}

/** The chunk that was sent in these parts. */
export function joinedParts(parts: readonly Uint8Array[]): Uint8Array {
  const [first] = parts;
  return parts.length === 1 && first !== undefined ? first : Buffer.concat(parts);
}
