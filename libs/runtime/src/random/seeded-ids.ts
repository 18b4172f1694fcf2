import { type Ids, SUFFIX_ALPHABET } from './ids.ts';
import { SeededRandom } from './seeded-random.ts';

/** The same seed gives the same identifiers. For tests and the simulator only: anybody can guess them. */
export class SeededIds implements Ids {
  private readonly random: SeededRandom;

  constructor(private readonly seed: number | string) {
    this.random = new SeededRandom(`ids/${seed}`);
  }

  uuid(): string {
    const bytes = this.filled(Buffer.allocUnsafe(16));
    bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40;
    bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
    const hex = bytes.toString('hex');
    // Joined, because a concatenation would keep all its parts.
    return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-');
  }

  suffix(length: number): string {
    return Array.from({ length }, () => SUFFIX_ALPHABET.charAt(this.random.integer(SUFFIX_ALPHABET.length))).join('');
  }

  bytes(length: number): Uint8Array {
    return this.filled(new Uint8Array(length));
  }

  fork(name: string): Ids {
    return new SeededIds(`${this.seed}/${name}`);
  }

  private filled<Bytes extends Uint8Array>(bytes: Bytes): Bytes {
    for (let index = 0; index < bytes.length; index += 1) bytes[index] = this.random.integer(256);
    return bytes;
  }
}
