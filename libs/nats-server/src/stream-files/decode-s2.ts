const [literalTag, copy1Tag, copy2Tag] = [0, 1, 2];
/** By the number of a repeat's length bytes: what is added to them. */
const repeatBases = [0, 4, 2 ** 8, 2 ** 16];

/**
 * Decompresses a block of S2, which is Snappy with repeated offsets: https://github.com/klauspost/compress/tree/master/s2#format-extensions. Throws
 * `RangeError` for one that is malformed.
 */
export function decodeS2(block: Buffer): Buffer {
  let at = 0;
  const read = (bytes: number): number => {
    at += bytes;
    return block.readUIntLE(at - bytes, bytes);
  };
  const readVarint = (): number => {
    const byte = read(1);
    return byte < 0x80 ? byte : byte - 0x80 + 0x80 * readVarint();
  };
  const output = Buffer.alloc(readVarint());
  let [end, offset] = [0, 0];
  while (at < block.length) {
    const first = read(1);
    const [tag, field] = [first & 3, first >> 2];
    let length = field + 1;
    if (tag === literalTag) {
      if (field >= 60) length = read(field - 59) + 1;
      end += block.copy(output, end, at, at + length);
      at += length;
      continue;
    }
    if (tag === copy1Tag) {
      const newOffset = ((field >> 3) << 8) | read(1);
      const lengthBytes = newOffset === 0 ? (field & 7) - 4 : 0;
      length = 4 + (lengthBytes > 0 ? read(lengthBytes) + (repeatBases[lengthBytes] ?? 0) : field & 7);
      offset = newOffset || offset;
    } else offset = read(tag === copy2Tag ? 2 : 4);
    // The source may overlap the target.
    for (const stop = end + length; end < stop; end++) output.writeUInt8(output.readUInt8(end - offset), end);
  }
  if (end !== output.length) throw new RangeError('the S2 block is incomplete');
  return output;
}
