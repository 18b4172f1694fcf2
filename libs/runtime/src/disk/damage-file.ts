import type { Random } from '../random/random.ts';
import type { Disk } from './disk.ts';

/** A flipped bit, a shortened file, a zeroed stretch, a missing file. */
export const damageKinds = ['flip', 'truncate', 'zero', 'remove'] as const;
export type DamageKind = (typeof damageKinds)[number];

/** A block of most file systems. */
const zeroedBytesMax = 4096;

/**
 * Damages a file that nobody has open, and says how: `flipped bit 3 of byte 520 of log/1.wal`. The damage begins at a byte other than zero, so it never
 * falls into preallocated space or padding. `undefined`: the file is missing or has no such byte, and nothing has changed.
 */
export async function damageFile(
  disk: Disk,
  path: string,
  kind: DamageKind,
  random: Random,
): Promise<string | undefined> {
  const bytes = new Uint8Array((await disk.readFile(path)) ?? []);
  const offset = nonZeroOffset(bytes, random);
  if (offset === undefined) return undefined;
  switch (kind) {
    case 'flip': {
      const bit = random.integer(8);
      bytes[offset] = (bytes[offset] ?? 0) ^ (1 << bit);
      await disk.writeFile(path, bytes);
      return `flipped bit ${bit} of byte ${offset} of ${path}`;
    }
    case 'truncate':
      await disk.writeFile(path, bytes.subarray(0, offset));
      return `truncated ${path} from ${bytes.length} to ${offset} bytes`;
    case 'zero': {
      const end = Math.min(bytes.length, offset + zeroedBytesMax);
      await disk.writeFile(path, bytes.fill(0, offset, end));
      return `zeroed bytes ${offset} to ${end - 1} of ${path}`;
    }
    case 'remove':
      await disk.remove(path);
      return `removed ${path}`;
    default:
      return kind satisfies never;
  }
}

/** Each byte other than zero is equally likely. */
function nonZeroOffset(bytes: Uint8Array, random: Random): number | undefined {
  const count = bytes.reduce((sum, byte) => sum + Math.sign(byte), 0);
  if (count === 0) return undefined;
  let skipped = random.integer(count);
  return bytes.findIndex((byte) => byte !== 0 && skipped-- === 0);
}
